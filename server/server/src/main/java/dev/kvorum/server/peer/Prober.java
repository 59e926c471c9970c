package dev.kvorum.server.peer;

import dev.kvorum.member.metrics.Histogram;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Measures a peer's round-trip time and clock difference, and finds out whether it accepts requests. Owned by the
/// client's loop.
final class Prober {
  private static final Logger LOG = LoggerFactory.getLogger(Prober.class);

  /// Soon enough for the connection to be kept.
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(4);

  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long REPORT_UNHEALTHY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final Duration DRIFT_MAX = Duration.ofSeconds(1);

  /// The share of the latest round trip in the smoothed one.
  private static final double WEIGHT = 0.125;

  private static final int ANSWER_BYTES_MAX = 4 << 10;

  private static final Pattern NOW = Pattern.compile("\"Now\":\"([^\"]+)\"");

  private final LocalEnd local;
  private final long remote;
  private final PeerClient client;
  private final UrlPicker urls;
  private final Histogram roundTrips;
  private long roundTripNanos;
  private Duration drift = Duration.ZERO;
  private volatile @Nullable String trouble;
  private boolean healthy;
  private boolean stopped;

  Prober(LocalEnd local, long remote, PeerClient client, UrlPicker urls) {
    this.local = local;
    this.remote = remote;
    this.client = client;
    this.urls = urls;
    this.roundTrips = local.metrics().peerRoundTripTime.labels(MemberIds.toHex(remote));
  }

  void start() {
    later(PROBE_NANOS, this::probe);
    later(REPORT_UNHEALTHY_NANOS, this::report);
  }

  void stop() {
    stopped = true;
  }

  /// Whether the latest probe has failed. Any thread.
  boolean hasFailed() {
    return trouble != null;
  }

  private void later(long nanos, Runnable task) {
    client
        .loop()
        .schedule(
            () -> {
              if (!stopped) {
                task.run();
              }
            },
            nanos,
            TimeUnit.NANOSECONDS);
  }

  private void probe() {
    PeerRequest request = PeerRequest.get(urls.pick(), "/raft/probing");
    long asked = System.nanoTime();
    client
        .ask(request, PROBE_NANOS, ANSWER_BYTES_MAX)
        .whenComplete((answer, failure) -> take(request, answer, failure, System.nanoTime() - asked));
    later(PROBE_NANOS, this::probe);
  }

  private void take(
      PeerRequest request, @Nullable PeerAnswer answer, @Nullable Throwable failure, long tookNanos) {
    try {
      if (answer == null) {
        throw new IOException(failure == null ? "no answer" : failure.getMessage(), failure);
      }
      if (answer.status() != 200) {
        throw new IOException(
            "got unexpected HTTP status code " + answer.status() + " from " + request.member() + request.path());
      }
      Instant then = clockIn(answer.text());
      healthy = true;
      trouble = null;
      roundTripNanos =
          roundTripNanos == 0
              ? tookNanos
              : (long) ((1 - WEIGHT) * roundTripNanos + WEIGHT * tookNanos);
      drift = Duration.between(then, Instant.ofEpochMilli(local.clock().wallMillis())).minusNanos(roundTripNanos / 2);
    } catch (IOException e) {
      healthy = false;
      trouble = Objects.requireNonNullElse(e.getMessage(), "no answer");
    }
  }

  /// Of `{"OK":true,"Now":"2026-11-23T01:50:38.002761223Z"}`.
  private static Instant clockIn(String answer) throws IOException {
    Matcher now = NOW.matcher(answer);
    try {
      if (now.find()) {
        return OffsetDateTime.parse(now.group(1)).toInstant();
      }
    } catch (DateTimeParseException e) {
      throw new IOException("cannot read the clock in " + answer, e);
    }
    throw new IOException("no clock in " + answer);
  }

  private void report() {
    if (!healthy) {
      describe().log("prober detected unhealthy status");
    }
    if (drift.compareTo(DRIFT_MAX) > 0) {
      describe().addKeyValue("clock-drift", drift).log("prober found high clock drift");
    }
    roundTrips.observeNanos(roundTripNanos);
    later(healthy ? REPORT_NANOS : REPORT_UNHEALTHY_NANOS, this::report);
  }

  private LoggingEventBuilder describe() {
    return LOG.atWarn()
        .addKeyValue("round-tripper-name", "ROUND_TRIPPER_RAFT_MESSAGE")
        .addKeyValue("remote-peer-id", MemberIds.toHex(remote))
        .addKeyValue("rtt", Duration.ofNanos(roundTripNanos))
        .addKeyValue("error", trouble);
  }
}
