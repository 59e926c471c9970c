package dev.kvorum.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// A file of a [FaultyDisk].
final class FaultyFile implements DiskFile {
  private final FaultyDisk disk;
  private final DiskFile file;

  FaultyFile(FaultyDisk disk, DiskFile file) {
    this.disk = disk;
    this.file = file;
  }

  @Override
  public Path path() {
    return file.path();
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    return file.read(target, position);
  }

  @Override
  public int readFromDevice(ByteBuffer target, long position) throws IOException {
    return file.readFromDevice(target, position);
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    disk.write(path(), () -> file.write(source, position));
  }

  @Override
  public void write(ByteBuffer[] sources, long position) throws IOException {
    disk.write(path(), () -> file.write(sources, position));
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public long writtenSize() throws IOException {
    return file.writtenSize();
  }

  @Override
  public void resize(long size) throws IOException {
    disk.change(() -> file.resize(size));
  }

  @Override
  public void allocate(long size) throws IOException {
    disk.write(path(), () -> file.allocate(size));
  }

  @Override
  public void sync() throws IOException {
    disk.sync(path(), file::sync);
  }

  @Override
  public Mapping map(long length) throws IOException {
    return disk.opened(new FaultyMapping(disk, file.map(length)));
  }

  @Override
  public boolean tryFlock(boolean exclusive) throws IOException {
    return file.tryFlock(exclusive);
  }

  @Override
  public boolean tryRecordLock() throws IOException {
    return file.tryRecordLock();
  }

  @Override
  public void prepareSync() throws IOException {
    file.prepareSync();
  }

  @Override
  public void markDeleted() {
    file.markDeleted();
  }

  @Override
  public void close() throws IOException {
    if (disk.closing(this)) {
      file.close();
    }
  }
}
