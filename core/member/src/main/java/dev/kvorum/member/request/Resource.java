package dev.kvorum.member.request;

import java.util.Locale;

/// What clients compete for, and a request can be delayed or refused for.
public enum Resource {
  /// Room in the Raft log, by entries and bytes.
  LOG,
  /// Time of the apply loop, for a compare over a range or a large deletion.
  APPLY,
  /// The threads that run long reads.
  WORKERS,
  /// Nothing waits for it. Its label remains in the metrics.
  LARGE_READS,
  /// The threads that hash passwords.
  PASSWORDS,
  /// The memory budget.
  MEMORY;

  /// The stable name in metrics and in the inspection API, such as `large_reads`.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
