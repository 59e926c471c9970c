package dev.kvorum.interop.twin;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Sums up the replies to the commands of one [Activity]. Any thread may call it.
final class Recorder {
  /// The class of what a library says by itself while its member is down, and until its next attempt to connect.
  static final String NOT_CONNECTED = "NotConnected";

  /// A balancer that has no member to forward to answers 502 or 503.
  private static final Pattern REFUSED =
      Pattern.compile("Connection refused|ECONNREFUSED|BrokenCircuitError|HTTP status code 50[23]");

  private record Timing(long sentNanos, Duration latency) {
    Timing endNow() {
      return new Timing(sentNanos, Duration.ofNanos(System.nanoTime() - sentNanos));
    }
  }

  private final Consumer<String> log;
  private final Map<String, String> errors = new HashMap<>();
  /// When the event of each revision has come.
  private final Map<Long, Long> eventNanos = new HashMap<>();
  /// Of each command, by its number.
  private final Map<Integer, Timing> timings = new HashMap<>();
  private int sent;
  private int served;
  private int failed;
  private int servedNumberMax = -1;
  private long lastSuccessNanos = System.nanoTime();
  private long outageNanos;
  private boolean isTiming;
  private @Nullable String end;

  Recorder(Consumer<String> log) {
    this.log = log;
  }

  /// Counts a command, and takes its replies.
  synchronized Driver.Replies expect() {
    int number = sent++;
    timings.put(number, new Timing(System.nanoTime(), Latencies.NEVER));
    return (outcome, text) -> record(number, outcome, text);
  }

  private synchronized void record(int number, String outcome, String text) {
    log.accept("#" + number + " " + outcome + " " + text);
    switch (outcome) {
      case "ok" -> {
        served++;
        timings.computeIfPresent(number, (_, timing) -> timing.endNow());
        servedNumberMax = Math.max(servedNumberMax, number);
        endOutage();
      }
      case "event" -> {
        if (eventNanos.putIfAbsent(Long.parseLong(text), System.nanoTime()) != null) {
          errors.putIfAbsent("RepeatedEvent", "RepeatedEvent of revision " + text);
        }
        endOutage();
      }
      case "error" -> errors.putIfAbsent(classOf(text), text);
      case "ended" -> {
        failed++;
        end = end == null ? text : end;
        errors.putIfAbsent(classOf(text), text);
      }
      default -> throw new IllegalArgumentException(outcome);
    }
  }

  private static String classOf(String error) {
    return REFUSED.matcher(error).find() ? NOT_CONNECTED : error.split(" ")[0];
  }

  private void endOutage() {
    long now = System.nanoTime();
    outageNanos = isTiming ? Math.max(outageNanos, now - lastSuccessNanos) : outageNanos;
    lastSuccessNanos = now;
  }

  /// Outages count only while this is on.
  synchronized void timeOutages(boolean isOn) {
    endOutage();
    isTiming = isOn;
  }

  synchronized int served() {
    return served;
  }

  /// Becomes true when a command that is sent after this call has succeeded.
  synchronized BooleanSupplier nextSuccess() {
    int first = sent;
    return () -> hasServedFrom(first);
  }

  private synchronized boolean hasServedFrom(int number) {
    return servedNumberMax >= number;
  }

  synchronized boolean hasAllAnswers() {
    return served + failed >= sent;
  }

  /// The text of the first reply `ended`, or null.
  synchronized @Nullable String end() {
    return end;
  }

  synchronized long missingEvents(Set<Long> written) {
    return written.stream().filter(revision -> !eventNanos.containsKey(revision)).count();
  }

  /// @param isTimed selects the commands by the time at which they were sent
  synchronized List<Duration> latencies(LongPredicate isTimed) {
    return timings.values().stream().filter(timing -> isTimed.test(timing.sentNanos)).map(Timing::latency).toList();
  }

  synchronized Map<Long, Long> eventNanos() {
    return Map.copyOf(eventNanos);
  }

  synchronized Observation observe(@Nullable String loss) {
    return new Observation(loss, sent, served, Duration.ofNanos(outageNanos), Map.copyOf(errors));
  }
}
