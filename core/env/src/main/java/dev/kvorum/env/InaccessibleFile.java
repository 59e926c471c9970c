package dev.kvorum.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/// Stands in for a file that has a [WriterMark], and that was therefore not opened. It cannot be locked, and every
/// other operation fails.
record InaccessibleFile(Path path) implements DiskFile {
  private IOException inUse() {
    return new FileSystemException(path.toString(), null, "in use by another member in this JVM");
  }

  @Override
  public boolean tryFlock(boolean exclusive) {
    return false;
  }

  @Override
  public boolean tryRecordLock() {
    return false;
  }

  @Override
  public int read(ByteBuffer dst, long position) throws IOException {
    throw inUse();
  }

  @Override
  public void write(ByteBuffer src, long position) throws IOException {
    throw inUse();
  }

  @Override
  public long size() throws IOException {
    throw inUse();
  }

  @Override
  public void resize(long size) throws IOException {
    throw inUse();
  }

  @Override
  public void allocate(long size) throws IOException {
    throw inUse();
  }

  @Override
  public void sync() throws IOException {
    throw inUse();
  }

  @Override
  public Mapping map(long length) throws IOException {
    throw inUse();
  }

  @Override
  public void close() {}
}
