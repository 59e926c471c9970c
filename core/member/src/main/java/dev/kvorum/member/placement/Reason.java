package dev.kvorum.member.placement;

import java.util.Locale;

/// Why a leader gives its leadership away. All times are in election timeouts.
public enum Reason {
  OPERATOR(0, 0, 0, 0),
  STOP(0, 0, 0, 0),
  HUNG_DISK(0, 2, 3, 30),
  DAMAGE(0, 0, 0, 0),
  CUT_LINK(2, 4, 4, 1_800),
  SLOW_DISK(0, 600, 7, 1_800),
  PRIORITY(10, 20, 8, 1_800);

  /// For how long the same transfer must have been due.
  final int patience;

  /// The least time until the next transfer for this reason, and how often it doubles.
  final int pause;
  final int doublingsMax;

  /// The least time without such a transfer, after which the pause has its first length again.
  final int memory;

  Reason(int patience, int pause, int doublingsMax, int memory) {
    this.patience = patience;
    this.pause = pause;
    this.doublingsMax = doublingsMax;
    this.memory = memory;
  }

  /// The name in logs, metrics and reports.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
