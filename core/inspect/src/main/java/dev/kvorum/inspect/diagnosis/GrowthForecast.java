package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.doctor.MemberFacts.Growth;
import java.util.Arrays;

/// The smallest and largest size of the database in each minute of the last eight hours. Immutable.
///
/// A period counts as growth if both sizes rise from each quarter of the period to the next. The rate is the smallest
/// of these rises. One bulk load is therefore no growth, and neither is a size that each compaction takes back.
final class GrowthForecast {
  static final GrowthForecast EMPTY = new GrowthForecast(new long[0], new long[0]);

  /// A quarter is a whole number of hours, the longest period of automatic compaction.
  private static final int MINUTES_MAX = 480;

  private static final int QUARTER_MINUTES_MIN = 3;

  private final long[] lows;
  private final long[] highs;

  private GrowthForecast(long[] lows, long[] highs) {
    this.lows = lows;
    this.highs = highs;
  }

  GrowthForecast withMinute(long lowBytes, long highBytes) {
    return new GrowthForecast(append(lows, lowBytes), append(highs, highBytes));
  }

  private static long[] append(long[] sizes, long size) {
    long[] longer = Arrays.copyOfRange(sizes, sizes.length == MINUTES_MAX ? 1 : 0, sizes.length + 1);
    longer[longer.length - 1] = size;
    return longer;
  }

  /// The longest period of growth counts, unless a shorter period has more than twice its rate.
  ///
  /// @param quotaBytes 0 for no quota
  Growth at(long sizeBytes, long quotaBytes) {
    Growth growth = Growth.NONE;
    for (int quarter = lows.length / 4; quarter >= QUARTER_MINUTES_MIN; quarter = quarter * 3 / 4) {
      int last = lows.length - quarter;
      long perHour = sizeBytes < low(last, lows.length) ? 0 : rise(quarter) * 60 / quarter;
      if (perHour > 2 * growth.bytesPerHour()) {
        double roomBytes = (double) (quotaBytes - Math.max(sizeBytes, high(last, lows.length)));
        long seconds = quotaBytes <= 0 ? 0 : Math.max(1, (long) (roomBytes * 3_600 / (double) perHour));
        growth = new Growth(perHour, seconds, 4L * quarter * 60);
      }
    }
    return growth;
  }

  private long rise(int quarter) {
    int start = lows.length - 4 * quarter;
    // Below an earlier peak, the rise can be the usual one between two compactions.
    if (high(start, start + quarter) < high(0, start)) {
      return 0;
    }
    long rise = Long.MAX_VALUE;
    for (int at = start + quarter; at < lows.length; at += quarter) {
      rise = Math.min(rise, low(at, at + quarter) - low(at - quarter, at));
      rise = Math.min(rise, high(at, at + quarter) - high(at - quarter, at));
    }
    return rise;
  }

  private long low(int from, int to) {
    return Arrays.stream(lows, from, to).min().orElse(0);
  }

  private long high(int from, int to) {
    return Arrays.stream(highs, from, to).max().orElse(0);
  }
}
