package dev.kvorum.sim.world;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hashes all events of a simulated world into one number, and optionally prints them.
///
/// Two runs are identical if and only if their [#hash] is the same, except with a probability of 2⁻⁶⁴.
public final class Trace {
  private static final long MIX = 0x9E3779B97F4A7C15L;

  private final @Nullable Consumer<String> sink;
  private long hash = MIX;
  private long events;

  /// @param sink takes each line; null to keep silent
  public Trace(@Nullable Consumer<String> sink) {
    this.sink = sink;
  }

  /// Records one event: its time, its actor, its kind, and two numbers that identify it.
  public void event(long atNanos, String who, String what, long a, long b) {
    events++;
    fold(atNanos);
    fold(who.hashCode());
    fold(what.hashCode());
    fold(a);
    fold(b);
    if (sink != null) {
      sink.accept("%15.6f %-12s %s %d %d".formatted(atNanos / 1e6, who, what, a, b));
    }
  }

  /// Records one event, and hashes its whole text.
  public void event(long atNanos, String who, Object what) {
    events++;
    fold(atNanos);
    fold(who.hashCode());
    String text = Objects.toString(what);
    fold(text.hashCode());
    fold(text.length());
    if (sink != null) {
      sink.accept("%15.6f %-12s %s".formatted(atNanos / 1e6, who, text));
    }
  }

  /// Whether it is worth preparing text.
  public boolean isTold() {
    return sink != null;
  }

  /// Prints a line that is not hashed, such as a member's log output.
  public void aside(long atNanos, String who, String text) {
    if (sink != null) {
      sink.accept("%15.6f %-12s | %s".formatted(atNanos / 1e6, who, text));
    }
  }

  private void fold(long value) {
    long x = (hash ^ value) * MIX;
    hash = x ^ (x >>> 29);
  }

  public long hash() {
    return hash;
  }

  public long events() {
    return events;
  }
}
