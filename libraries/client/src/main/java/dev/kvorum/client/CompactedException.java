package dev.kvorum.client;

import dev.kvorum.api.EtcdError;

/// A watch has ended because the history that it still needed was compacted. Changes were missed: read the keys again,
/// and watch from that revision.
public sealed class CompactedException extends NotDoneException permits RestoredException {
  private static final long serialVersionUID = 1L;

  private final long wantedRevision;
  private final long compactRevision;

  CompactedException(long wantedRevision, long compactRevision) {
    this(EtcdError.COMPACTED.message(), wantedRevision, compactRevision);
  }

  CompactedException(String text, long wantedRevision, long compactRevision) {
    super(EtcdError.COMPACTED.code(), text);
    this.wantedRevision = wantedRevision;
    this.compactRevision = compactRevision;
  }

  /// The first revision that was not delivered.
  public long wantedRevision() {
    return wantedRevision;
  }

  /// The oldest revision from which a watch can still start; 0 in a [RestoredException].
  public long compactRevision() {
    return compactRevision;
  }
}
