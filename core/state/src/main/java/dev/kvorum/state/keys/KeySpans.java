package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A union of half-open intervals of keys, kept disjoint and not touching.
public final class KeySpans {
  /// An end above every key: the empty byte string, which as an end would leave nothing in the interval.
  private static final Bytes NO_END = Bytes.EMPTY;

  private final TreeMap<Bytes, Bytes> endByStart = new TreeMap<>();

  /// Adds one key.
  public void add(Bytes key) {
    join(key, after(key));
  }

  /// Adds `[start, end)`; nothing if nothing is in it.
  public void add(Bytes start, Bytes end) {
    if (!end.isEmpty() && start.compareTo(end) < 0) {
      join(start, end);
    }
  }

  /// Adds every key of `keys`.
  public void add(KeyRange keys) {
    Bytes end = keys.end();
    if (keys.isSingle()) {
      add(keys.start());
    } else if (end == null) {
      join(keys.start(), NO_END);
    } else {
      add(keys.start(), end);
    }
  }

  public void addAll(KeySpans other) {
    other.endByStart.forEach(this::join);
  }

  public boolean contains(Bytes key) {
    Map.Entry<Bytes, Bytes> span = endByStart.floorEntry(key);
    return span != null && isBefore(key, span.getValue());
  }

  /// The first key above the interval that holds `key`: empty when it has no end; null when there is no such interval.
  @Nullable Bytes endAround(Bytes key) {
    Map.Entry<Bytes, Bytes> span = endByStart.floorEntry(key);
    return span != null && isBefore(key, span.getValue()) ? span.getValue() : null;
  }

  /// Whether no key of `keys` is missing. An interval that holds none counts as its first key.
  public boolean containsAll(KeyRange keys) {
    if (keys.isSingle() || keys.isEmpty()) {
      return contains(keys.start());
    }
    Map.Entry<Bytes, Bytes> span = endByStart.floorEntry(keys.start());
    if (span == null || !isBefore(keys.start(), span.getValue())) {
      return false;
    }
    Bytes end = keys.end();
    return span.getValue().isEmpty() || end != null && end.compareTo(span.getValue()) <= 0;
  }

  /// The parts of the interval `keys` that are in this union, in order.
  public List<KeyRange> within(KeyRange keys) {
    List<KeyRange> parts = new ArrayList<>();
    endByStart.forEach(
        (start, end) -> parts.add(keys.intersect(end.isEmpty() ? KeyRange.from(start) : KeyRange.range(start, end))));
    parts.removeIf(KeyRange::isEmpty);
    return parts;
  }

  private static Bytes after(Bytes key) {
    byte[] after = new byte[key.size() + 1];
    System.arraycopy(key.array(), 0, after, 0, key.size());
    return Bytes.wrap(after);
  }

  private void join(Bytes from, Bytes to) {
    Bytes start = from;
    Bytes end = to;
    Map.Entry<Bytes, Bytes> before = endByStart.floorEntry(start);
    if (before != null && (isBefore(start, before.getValue()) || start.equals(before.getValue()))) {
      start = before.getKey();
    }
    for (var next = endByStart.ceilingEntry(start);
        next != null && (isBefore(next.getKey(), end) || next.getKey().equals(end));
        next = endByStart.ceilingEntry(start)) {
      end = later(end, next.getValue());
      endByStart.remove(next.getKey());
    }
    endByStart.put(start, end);
  }

  private static boolean isBefore(Bytes key, Bytes end) {
    return end.isEmpty() || key.compareTo(end) < 0;
  }

  private static Bytes later(Bytes left, Bytes right) {
    return left.isEmpty() || right.isEmpty() ? NO_END : left.compareTo(right) < 0 ? right : left;
  }
}
