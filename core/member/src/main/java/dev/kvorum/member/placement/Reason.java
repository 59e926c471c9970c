package dev.kvorum.member.placement;

import java.util.Locale;

/// Why a leader gives its leadership away. All times are in election timeouts.
public enum Reason {
  OPERATOR(0, 0, 0),
  STOP(0, 0, 0),
  HUNG_DISK(0, 0, 0),
  DAMAGE(0, 0, 0),
  CUT_LINK(2, 4, 4),
  SLOW_DISK(0, 600, 7),
  PRIORITY(10, 20, 8);

  /// For how long the same transfer must have been due.
  final int patience;

  /// The least time until the next transfer for this reason, and how often it doubles.
  final int pause;
  final int doublingsMax;

  Reason(int patience, int pause, int doublingsMax) {
    this.patience = patience;
    this.pause = pause;
    this.doublingsMax = doublingsMax;
  }

  /// The name in logs, metrics and reports.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
