package dev.kvorum.bench.kubernetes;

import java.io.IOException;

/// The highest rate at which something holds: doubles it until it does not, then halves the gap until a tenth is left.
final class RateSearch {
  private static final double CLOSE = 1.1;

  private RateSearch() {}

  @FunctionalInterface
  interface Trial {
    boolean holds(int perSecond) throws IOException, InterruptedException;
  }

  /// @param first rate tried
  /// @return 0 when not even a sixteenth of `first` holds
  static int highest(int first, Trial trial) throws IOException, InterruptedException {
    int holds = 0;
    int fails = 0;
    for (int rate = first; fails == 0 || holds == 0 && rate > 0 && rate >= first / 16; ) {
      if (trial.holds(rate)) {
        holds = rate;
        rate *= 2;
      } else {
        fails = rate;
        rate /= 2;
      }
      if (holds > 0 && fails > 0) {
        break;
      }
    }
    while (holds > 0 && fails > holds * CLOSE) {
      int rate = holds + (fails - holds) / 2;
      if (trial.holds(rate)) {
        holds = rate;
      } else {
        fails = rate;
      }
    }
    return holds;
  }
}
