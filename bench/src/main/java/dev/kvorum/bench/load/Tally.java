package dev.kvorum.bench.load;

import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/// The outcomes and latencies of the requests of one period. Written by the sending loop, and read by the requester.
public class Tally {
  private static final long NANOS_MAX = 600_000_000_000L;

  private final Histogram nanos = new Histogram(1_000, NANOS_MAX, 3);
  private final Map<Integer, Long> refused = new TreeMap<>();
  private long due;
  private long refusals;
  private String firstError = "";

  public synchronized void due() {
    due++;
  }

  /// An answer, so long after the request was due.
  public synchronized void answered(long tookNanos) {
    nanos.recordValue(Math.clamp(tookNanos, 0, NANOS_MAX));
  }

  /// Answered by a gRPC status other than OK.
  public synchronized void refused(int status, String text) {
    refused.merge(status, 1L, Long::sum);
    if (refusals++ == 0) {
      firstError = "status " + status + ", " + text;
    }
  }

  /// Ends the warm-up of closed-loop clients. Its refusals still count: a row with any is not to be trusted.
  public synchronized void forgetAnswers() {
    nanos.reset();
  }

  /// A tally for calls that only serve the measured ones: their refusals count here, and their answers do not.
  Tally refusalsOnly() {
    Tally measured = this;
    return new Tally() {
      @Override
      public synchronized void refused(int status, String text) {
        measured.refused(status, text);
      }
    };
  }

  public synchronized long answered() {
    return nanos.getTotalCount();
  }

  public synchronized long refused() {
    return refusals;
  }

  /// By gRPC status number.
  public synchronized Map<Integer, Long> refusedByStatus() {
    return new TreeMap<>(refused);
  }

  public synchronized long unanswered() {
    return due - nanos.getTotalCount() - refused();
  }

  /// Milliseconds within which `percentile` percent of the answers came; 100 gives the longest.
  public synchronized double millisAt(double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }

  /// Status and text of the first refusal; empty when there was none.
  public synchronized String firstError() {
    return firstError;
  }
}
