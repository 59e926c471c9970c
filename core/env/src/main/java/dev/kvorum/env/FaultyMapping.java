package dev.kvorum.env;

import java.nio.ByteBuffer;

/// A mapping of a [FaultyFile]. An open mapping keeps its file locked, so the [FaultyDisk] has to know it.
final class FaultyMapping implements DiskFile.Mapping {
  private final FaultyDisk disk;
  private final DiskFile.Mapping mapping;

  FaultyMapping(FaultyDisk disk, DiskFile.Mapping mapping) {
    this.disk = disk;
    this.mapping = mapping;
  }

  @Override
  public long size() {
    return mapping.size();
  }

  @Override
  public byte getByte(long at) {
    return mapping.getByte(at);
  }

  @Override
  public int getInt(long at) {
    return mapping.getInt(at);
  }

  @Override
  public long getLong(long at) {
    return mapping.getLong(at);
  }

  @Override
  public void copy(long from, byte[] target, int at, int length) {
    mapping.copy(from, target, at, length);
  }

  @Override
  public void copy(long from, ByteBuffer target, int at, int length) {
    mapping.copy(from, target, at, length);
  }

  @Override
  public boolean isAtHand(long from, long length) {
    return mapping.isAtHand(from, length);
  }

  @Override
  public void load(long from, long length) {
    mapping.load(from, length);
  }

  @Override
  public void close() {
    if (disk.closing(this)) {
      mapping.close();
    }
  }
}
