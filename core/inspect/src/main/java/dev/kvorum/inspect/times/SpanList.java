package dev.kvorum.inspect.times;

import dev.kvorum.env.Invariant;
import java.util.Arrays;

/// The [Span]s of all revisions up to [#lastRevision], in their order. Immutable, so any thread may read it.
///
/// [#plus] writes behind the end of an array that older lists share, so only one thread may call it, and only once on
/// each list.
final class SpanList {
  /// 1.5 MiB. That is 18 hours for a cluster that is written in every second.
  static final int SIZE_MAX = 1 << 16;

  /// An empty cluster has this revision.
  static final long EMPTY_REVISION = 1;

  static final SpanList EMPTY = new SpanList(new long[0], 0, new Object());

  private static final int FIELDS = 3;

  private final long[] numbers;
  private final int size;
  /// The same object in all lists that were made from each other by appending.
  private final Object origin;

  private SpanList(long[] numbers, int size, Object origin) {
    this.numbers = numbers;
    this.size = size;
    this.origin = origin;
  }

  int size() {
    return size;
  }

  Span get(int index) {
    return new Span(numbers[FIELDS * index], numbers[FIELDS * index + 1], numbers[FIELDS * index + 2]);
  }

  long firstRevisionOf(int index) {
    return (index == 0 ? EMPTY_REVISION : numbers[FIELDS * (index - 1)]) + 1;
  }

  long lastRevision() {
    return firstRevisionOf(size) - 1;
  }

  /// The index of the first span that ends at `revision` or later; [#size] if there is none.
  int indexOf(long revision) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (numbers[FIELDS * middle] < revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Whether this list was made from `older` by appending alone.
  boolean continues(SpanList older) {
    return origin == older.origin && size >= older.size;
  }

  SpanList plus(Span span) {
    Invariant.check(span.lastRevision() > lastRevision(), "a span has no revision");
    int at = FIELDS * size;
    long[] target = at < numbers.length ? numbers : Arrays.copyOf(numbers, FIELDS * capacityAfter(size));
    target[at] = span.lastRevision();
    target[at + 1] = span.earliestMillis();
    target[at + 2] = span.latestMillis();
    return new SpanList(target, size + 1, size == 0 ? new Object() : origin);
  }

  private static int capacityAfter(int size) {
    return Math.max(16, 2 * Integer.highestOneBit(size));
  }

  /// This list, if it has room for one more span. Otherwise a quarter of the room is freed.
  SpanList bounded() {
    return size < SIZE_MAX ? this : thinnedTo(SIZE_MAX / 4 * 3);
  }

  /// Merges neighbours until at most `sizeMax` spans are left. A merged span may be wider the older it is.
  SpanList thinnedTo(int sizeMax) {
    SpanList thinned = this;
    for (double widthPerAge = 1.0 / 8192; thinned.size > sizeMax; widthPerAge *= 1.25) {
      thinned = thinned.merged(widthPerAge);
    }
    return thinned;
  }

  private SpanList merged(double widthPerAge) {
    long newestMillis = get(size - 1).latestMillis();
    SpanList result = EMPTY;
    Span open = get(0);
    for (int i = 1; i < size; i++) {
      Span both = open.mergedWith(get(i));
      if (both.widthMillis() <= widthPerAge * (1 + Math.abs(newestMillis - both.latestMillis()))) {
        open = both;
      } else {
        result = result.plus(open);
        open = get(i);
      }
    }
    return result.plus(open);
  }

  /// The spans that end at `revision` or before.
  SpanList upTo(long revision) {
    int count = indexOf(revision + 1);
    return new SpanList(Arrays.copyOf(numbers, FIELDS * count), count, new Object());
  }

  /// The spans from that of `revision` on, after one without bounds for all earlier revisions.
  SpanList from(long revision) {
    int first = indexOf(revision);
    SpanList result = first == 0 ? EMPTY : EMPTY.plus(new Span(firstRevisionOf(first) - 1, 0, Long.MAX_VALUE));
    for (int i = first; i < size; i++) {
      result = result.plus(get(i));
    }
    return result;
  }

  /// Applies [Span#widenedBy] to the spans after `revision`.
  SpanList widenedAfter(long revision, long stepMillis) {
    SpanList result = revision < lastRevision() ? upTo(revision) : this;
    for (int i = result.size; i < size; i++) {
      result = result.plus(get(i).widenedBy(stepMillis));
    }
    return result;
  }

  /// The first revision from `revision` on whose span is not precise; 0 if there is none.
  long firstImprecise(long revision) {
    for (int i = indexOf(revision); i < size; i++) {
      if (!get(i).isPrecise()) {
        return firstRevisionOf(i);
      }
    }
    return 0;
  }

  /// Divides the spans that are not precise by what another member knows of their revisions.
  SpanList narrowedBy(SpanList other) {
    SpanList result = EMPTY;
    for (int i = 0; i < size; i++) {
      Span own = get(i);
      if (!own.isPrecise()) {
        int part = other.indexOf(firstRevisionOf(i));
        for (; part < other.size && result.lastRevision() < own.lastRevision(); part++) {
          result = result.plus(own.narrowedBy(other.get(part)));
        }
      }
      if (result.lastRevision() < own.lastRevision()) {
        result = result.plus(own);
      }
    }
    boolean isSame = result.size == size && Arrays.equals(numbers, 0, FIELDS * size, result.numbers, 0, FIELDS * size);
    return isSame ? this : result.bounded();
  }
}
