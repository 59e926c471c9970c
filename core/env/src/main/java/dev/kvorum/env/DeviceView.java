package dev.kvorum.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// A file as its device holds it, for the scrub. The view does not own `file`.
///
/// A read error is a [CorruptionException] if it repeats while the device can read the start of the file. Other errors
/// stay as they are, because one outage of shared storage must not mark the data of all members as damaged.
public record DeviceView(DiskFile file) implements ReadableFile {
  private static final int BLOCK_BYTES = 4096;

  @Override
  public int read(ByteBuffer dst, long position) throws IOException {
    int start = dst.position();
    try {
      return file.readFromDevice(dst, position);
    } catch (IOException e) {
      if (!isDeviceUp()) {
        throw e;
      }
    }
    try {
      return file.readFromDevice(dst.position(start), position);
    } catch (IOException e) {
      throw isDeviceUp() ? new CorruptionException(path(), position, "read error: " + e.getMessage()) : e;
    }
  }

  /// Tries two blocks, because one may be the bad block.
  private boolean isDeviceUp() {
    return canRead(0) || canRead(BLOCK_BYTES);
  }

  private boolean canRead(long position) {
    try {
      return file.readFromDevice(ByteBuffer.allocate(1), position) > 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public Path path() {
    return file.path();
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }
}
