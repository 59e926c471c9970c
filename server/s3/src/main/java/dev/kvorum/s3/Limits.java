package dev.kvorum.s3;

import java.time.Duration;

/// How long the store waits.
///
/// @param timeout for the next byte of a response, and for one attempt of a small request
/// @param slowestBytesPerSecond an upload below this rate counts as stalled. A socket has no timeout for writes
/// @param backoff the longest pause before the first retry. It doubles for each further retry
record Limits(Duration timeout, long slowestBytesPerSecond, Duration backoff) {
  static final Limits DEFAULT = new Limits(Duration.ofSeconds(20), 128 << 10, Duration.ofMillis(500));

  /// Of one request, and of a download that makes no progress.
  static final int ATTEMPTS = 4;

  Duration uploadTimeout(int sizeBytes) {
    return timeout.plusMillis(sizeBytes * 1000L / slowestBytesPerSecond);
  }

  /// S3 can take minutes to join the parts of an object. It sends white space meanwhile.
  Duration completionTimeout() {
    return timeout.multipliedBy(15);
  }
}
