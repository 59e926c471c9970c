package dev.kvorum.env.sim;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// A disk in memory for loops on real threads: a [SimDisk] without faults, behind one lock.
public final class MemoryDisk implements Disk {
  private final SimDisk disk = new SimDisk();

  /// @param mapBytesMax how far a map reaches into its file; each map takes this much native memory until it is closed
  public MemoryDisk(long mapBytesMax) {
    disk.mapAtMost(mapBytesMax);
  }

  @Override
  public DiskFile open(Path file, OpenMode mode) throws IOException {
    synchronized (disk) {
      return new LockedFile(disk.open(file, mode));
    }
  }

  @Override
  public boolean exists(Path path) {
    synchronized (disk) {
      return disk.exists(path);
    }
  }

  @Override
  public boolean isDirectory(Path path) {
    synchronized (disk) {
      return disk.isDirectory(path);
    }
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    synchronized (disk) {
      return disk.list(directory);
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    synchronized (disk) {
      disk.createDirectories(directory);
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    synchronized (disk) {
      disk.rename(from, to);
    }
  }

  @Override
  public boolean delete(Path path) throws IOException {
    synchronized (disk) {
      return disk.delete(path);
    }
  }

  @Override
  public void deleteTree(Path path) throws IOException {
    synchronized (disk) {
      disk.deleteTree(path);
    }
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    synchronized (disk) {
      disk.syncDirectory(directory);
    }
  }

  private final class LockedFile implements DiskFile {
    private final DiskFile file;

    LockedFile(DiskFile file) {
      this.file = file;
    }

    @Override
    public Path path() {
      return file.path();
    }

    @Override
    public int read(ByteBuffer dst, long position) throws IOException {
      synchronized (disk) {
        return file.read(dst, position);
      }
    }

    @Override
    public void write(ByteBuffer src, long position) throws IOException {
      synchronized (disk) {
        file.write(src, position);
      }
    }

    @Override
    public void write(ByteBuffer[] sources, long position) throws IOException {
      synchronized (disk) {
        file.write(sources, position);
      }
    }

    @Override
    public long size() throws IOException {
      synchronized (disk) {
        return file.size();
      }
    }

    @Override
    public long writtenSize() throws IOException {
      synchronized (disk) {
        return file.writtenSize();
      }
    }

    @Override
    public void resize(long size) throws IOException {
      synchronized (disk) {
        file.resize(size);
      }
    }

    @Override
    public void allocate(long size) throws IOException {
      synchronized (disk) {
        file.allocate(size);
      }
    }

    @Override
    public void sync() throws IOException {
      synchronized (disk) {
        file.sync();
      }
    }

    @Override
    public Mapping map(long length) throws IOException {
      synchronized (disk) {
        return new LockedMapping(file.map(length));
      }
    }

    @Override
    public boolean tryFlock(boolean exclusive) throws IOException {
      synchronized (disk) {
        return file.tryFlock(exclusive);
      }
    }

    @Override
    public boolean tryRecordLock() throws IOException {
      synchronized (disk) {
        return file.tryRecordLock();
      }
    }

    @Override
    public void close() throws IOException {
      synchronized (disk) {
        file.close();
      }
    }
  }

  private final class LockedMapping implements DiskFile.Mapping {
    private final DiskFile.Mapping mapping;

    LockedMapping(DiskFile.Mapping mapping) {
      this.mapping = mapping;
    }

    @Override
    public MemorySegment segment() {
      return mapping.segment();
    }

    @Override
    public void close() {
      synchronized (disk) {
        mapping.close();
      }
    }
  }
}
