package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// The limits of requests.
///
/// @param bytesMax of one request, as it is written to the log
/// @param txnOperationsMax in each branch of a transaction
/// @param slowNanos a slower apply or read is logged
/// @param progressNanos the interval of watch progress notifications
/// @param isFair whether fair admission is on
public record RequestOptions(int bytesMax, int txnOperationsMax, long slowNanos, long progressNanos, boolean isFair) {
  public static final RequestOptions DEFAULT =
      new RequestOptions(1_572_864, 128, TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.MINUTES.toNanos(10), true);

  public RequestOptions withBytesMax(int value) {
    return new RequestOptions(value, txnOperationsMax, slowNanos, progressNanos, isFair);
  }

  public RequestOptions withTxnOperationsMax(int value) {
    return new RequestOptions(bytesMax, value, slowNanos, progressNanos, isFair);
  }

  public RequestOptions withSlowNanos(long value) {
    return new RequestOptions(bytesMax, txnOperationsMax, value, progressNanos, isFair);
  }

  public RequestOptions withProgressNanos(long value) {
    return new RequestOptions(bytesMax, txnOperationsMax, slowNanos, value, isFair);
  }

  public RequestOptions withFair(boolean value) {
    return new RequestOptions(bytesMax, txnOperationsMax, slowNanos, progressNanos, value);
  }
}
