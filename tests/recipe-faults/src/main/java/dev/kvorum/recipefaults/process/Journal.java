package dev.kvorum.recipefaults.process;

import dev.kvorum.client.Scheduler;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The events, counts and findings of one run. Thread-safe.
public final class Journal {
  /// A violation of a rule.
  ///
  /// @param rule the judge and the rule, such as `mutex/exclusion`
  public record Finding(String rule, String text) {
    @Override
    public String toString() {
      return "FOUND by " + rule + ": " + text;
    }
  }

  private record Entry(long nanos, String topic, String text) {}

  private final Scheduler clock;
  private final long startNanos;
  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
  private final Queue<Finding> findings = new ConcurrentLinkedQueue<>();
  private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

  public Journal(Scheduler clock) {
    this.clock = clock;
    this.startNanos = clock.nanos();
  }

  /// @param topic the name of a recipe, or `faults`
  public void log(String topic, String text) {
    entries.add(new Entry(clock.nanos() - startNanos, topic, text));
  }

  public void count(String topic, String what) {
    counts.merge(topic + ": " + what, 1L, Long::sum);
  }

  public void fail(String topic, String rule, String text) {
    Finding finding = new Finding(topic + "/" + rule, text);
    findings.add(finding);
    log(topic, finding.toString());
  }

  public List<Finding> findings() {
    return List.copyOf(findings);
  }

  public Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /// All events, one a line.
  public String history() {
    return history(_ -> true);
  }

  private String history(Predicate<String> topics) {
    return entries.stream()
        .filter(entry -> topics.test(entry.topic))
        .map(entry -> String.format(Locale.ROOT, "%11.6f %s: %s%n", entry.nanos / 1e9, entry.topic, entry.text))
        .collect(Collectors.joining());
  }

  /// The faults, and the events of the recipes that have findings.
  public String historyOfFindings() {
    Set<String> topics = findings.stream().map(finding -> finding.rule.split("/")[0]).collect(Collectors.toSet());
    return history(topic -> topic.equals("faults") || topics.contains(topic));
  }

  /// The frames of Kvorum's code, one a line.
  public static String frames(StackTraceElement[] stack) {
    return Stream.of(stack)
        .filter(frame -> frame.getClassName().startsWith("dev.kvorum."))
        .map(frame -> "\n    at " + frame)
        .collect(Collectors.joining());
  }
}
