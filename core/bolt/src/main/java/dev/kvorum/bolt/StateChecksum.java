package dev.kvorum.bolt;

import java.nio.ByteBuffer;

/// The digest of one committed state, with the numbers that identify the state.
///
/// @param previousRoot the root in the older meta page; 0 if that page is invalid
/// @param version see [ChecksumOptions.Content#version]
/// @param damagedAt the offset of damage that was known at the commit, which may have copied it; or [#UNDAMAGED]
record StateChecksum(
    long txid, long root, long pageCount, long previousRoot, long version, PageDigest digest, long damagedAt) {
  static final int BYTES = 8 * Long.BYTES;
  static final long UNDAMAGED = -1;

  /// Has the meta pages of no database.
  static final StateChecksum NONE = new StateChecksum(0, 0, 0, 0, 0, PageDigest.EMPTY, UNDAMAGED);

  static StateChecksum read(ByteBuffer in) {
    return new StateChecksum(
        in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(),
        new PageDigest(in.getLong(), in.getLong()), in.getLong());
  }

  void write(ByteBuffer out) {
    out.putLong(txid).putLong(root).putLong(pageCount).putLong(previousRoot).putLong(version);
    out.putLong(digest.sum()).putLong(digest.weightedSum()).putLong(damagedAt);
  }

  boolean hasMetaPagesOf(StateChecksum other) {
    return txid == other.txid
        && root == other.root
        && pageCount == other.pageCount
        && (previousRoot == other.previousRoot || previousRoot == 0 || other.previousRoot == 0);
  }

  boolean follows(StateChecksum other) {
    return txid == other.txid + 1 && previousRoot == other.root;
  }
}
