package dev.kvorum.inspect.times;

import dev.kvorum.api.inspectpb.RevisionTime;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// What a member knows about the times of its revisions at one moment. Immutable.
public final class RevisionTimes {
  private final SpanList recorded;
  /// The revisions after the recorded ones. It may have none.
  private final Span open;

  /// The revision that was current at some time lies between these two, both included.
  public record Bounds(long lowest, long highest) {}

  RevisionTimes(SpanList recorded, Span open) {
    this.recorded = recorded;
    this.open = open;
  }

  private int size() {
    return recorded.size() + (open.lastRevision() > recorded.lastRevision() ? 1 : 0);
  }

  private Span span(int index) {
    return index < recorded.size() ? recorded.get(index) : open;
  }

  private boolean covers(long revision) {
    return revision > SpanList.EMPTY_REVISION && revision <= open.lastRevision();
  }

  /// Empty if the time is unknown.
  public Optional<RevisionTime> timeOf(long revision) {
    return covers(revision) ? shown(recorded.indexOf(revision)) : Optional.empty();
  }

  /// The known times of `revisions`, and of the `following` spans after the highest of them.
  public List<RevisionTime> timesOf(List<Long> revisions, int following) {
    SortedSet<Integer> indexes = new TreeSet<>();
    revisions.stream().filter(this::covers).map(recorded::indexOf).forEach(indexes::add);
    if (!indexes.isEmpty()) {
      IntStream.range(indexes.last() + 1, size()).limit(following).forEach(indexes::add);
    }
    return indexes.stream().flatMap(index -> shown(index).stream()).toList();
  }

  private Optional<RevisionTime> shown(int index) {
    Span span = span(index);
    return span.isDated()
        ? Optional.of(
            RevisionTime.newBuilder()
                .setFirstRevision(recorded.firstRevisionOf(index))
                .setLastRevision(span.lastRevision())
                .setEarliestMillis(span.shownEarliestMillis())
                .setLatestMillis(span.latestMillis())
                .build())
        : Optional.empty();
  }

  /// Agrees with the times that [#timeOf] gives. After a step of the clock they need not ascend, so all are read.
  public Bounds revisionAt(long millis) {
    long lastBefore = SpanList.EMPTY_REVISION;
    long firstAfter = open.lastRevision() + 1;
    for (int i = 0; i < size(); i++) {
      Span span = span(i);
      if (span.latestMillis() <= millis) {
        lastBefore = Math.min(span.lastRevision(), open.lastRevision());
      } else if (span.shownEarliestMillis() > millis) {
        firstAfter = Math.min(firstAfter, recorded.firstRevisionOf(i));
      }
    }
    return new Bounds(Math.min(lastBefore, firstAfter - 1), Math.max(lastBefore, firstAfter - 1));
  }
}
