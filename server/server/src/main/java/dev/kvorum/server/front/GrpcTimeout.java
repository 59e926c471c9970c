package dev.kvorum.server.front;

import java.util.concurrent.TimeUnit;

/// Parses the `grpc-timeout` header: up to eight digits and a unit.
final class GrpcTimeout {
  static final long MALFORMED = -1;

  private static final int DIGITS_MAX = 8;
  private static final String UNIT_LETTERS = "numSMH";
  private static final TimeUnit[] UNITS = {
    TimeUnit.NANOSECONDS, TimeUnit.MICROSECONDS, TimeUnit.MILLISECONDS, TimeUnit.SECONDS, TimeUnit.MINUTES,
    TimeUnit.HOURS
  };

  private GrpcTimeout() {}

  /// @return nanoseconds, at most `Long.MAX_VALUE`, or [#MALFORMED]
  static long parse(String value) {
    int digits = value.length() - 1;
    int unit = digits < 1 || digits > DIGITS_MAX ? -1 : UNIT_LETTERS.indexOf(value.charAt(digits));
    if (unit < 0) {
      return MALFORMED;
    }
    long amount = 0;
    for (int i = 0; i < digits; i++) {
      int digit = value.charAt(i) - '0';
      if (digit < 0 || digit > 9) {
        return MALFORMED;
      }
      amount = 10 * amount + digit;
    }
    return UNITS[unit].toNanos(amount);
  }
}
