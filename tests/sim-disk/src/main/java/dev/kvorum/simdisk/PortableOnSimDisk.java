package dev.kvorum.simdisk;

import dev.kvorum.env.PortableDisk;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.util.List;

/// The portable disk with a [SimDisk] in the place of the operating system. Its handles, block cache, locks, and file
/// and directory syncs are the product's own. The operations on names go directly to the simulated disk.
///
/// An instance belongs to one simulated process. Make a new one after [SimDisk#kill].
public final class PortableOnSimDisk extends PortableDisk {
  private final SimDisk disk;

  public PortableOnSimDisk(SimDisk disk) {
    this.disk = disk;
  }

  @Override
  protected AsynchronousFileChannel openChannel(Path path, OpenMode mode) throws IOException {
    return new SimChannel(disk, path, disk.isDirectory(path) ? null : disk.open(path, mode));
  }

  @Override
  protected Object identity(Path file) throws IOException {
    return disk.file(file);
  }

  @Override
  public boolean exists(Path path) {
    return disk.exists(path);
  }

  @Override
  public boolean isDirectory(Path path) {
    return disk.isDirectory(path);
  }

  @Override
  public boolean isMountPoint(Path path) {
    return disk.isMountPoint(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    disk.createDirectories(directory);
  }

  @Override
  protected void move(Path from, Path to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public boolean delete(Path path) throws IOException {
    return disk.delete(path);
  }

  @Override
  public void deleteTree(Path path) throws IOException {
    disk.deleteTree(path);
  }
}
