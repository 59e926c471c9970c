package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.Position;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Finds the chains that lead to a [Moment].
public final class RestorePlan {
  private final Catalog catalog;

  private RestorePlan(Catalog catalog) {
    this.catalog = catalog;
  }

  /// Each chain ends with the segment that holds the moment. The quickest to replay comes first.
  ///
  /// @throws IOException naming the nearest moments, if the backup does not cover this one
  public static List<Chain> chainsTo(Moment moment, Catalog catalog) throws IOException {
    if (catalog.chains().isEmpty()) {
      throw new IOException("the backup " + catalog.history().name() + " has no snapshot");
    }
    RestorePlan plan = new RestorePlan(catalog);
    return switch (moment) {
      case Moment.Latest() -> plan.toLatest();
      case Moment.AtRevision(long revision) -> plan.toRevision(revision);
      case Moment.AtTime(long millis) -> plan.toTime(millis);
    };
  }

  private List<Chain> toLatest() throws IOException {
    Position last = catalog.objects().lastKey().end();
    List<Chain> found =
        catalog.chains().reversed().stream().filter(chain -> chain.end().index() == last.index()).toList();
    return require(found, "its latest moment, " + last, Position::index, last.index());
  }

  /// A snapshot that already has the revision may be from long after the entry that made it, so it is the last choice.
  private List<Chain> toRevision(long revision) throws IOException {
    Stream<Chain> before =
        catalog.chains().reversed().stream()
            .filter(chain -> chain.start().revision() < revision && revision <= chain.end().revision());
    Stream<Chain> at = catalog.chains().stream().filter(chain -> chain.start().revision() == revision);
    List<Chain> found = Stream.concat(before, at).map(chain -> chain.until(end -> end.revision() >= revision)).toList();
    return require(found, "revision " + revision, Position::revision, revision);
  }

  private List<Chain> toTime(long millis) throws IOException {
    List<Chain> found = new ArrayList<>();
    for (Chain chain : catalog.chains().reversed()) {
      for (int count = 1; count <= chain.segments().size(); count++) {
        if (chain.positionAfter(count - 1).timeMillis() <= millis && millis < chain.positionAfter(count).timeMillis()) {
          found.add(chain.limit(count));
        }
      }
      if (chain.end().timeMillis() == millis) {
        found.add(chain);
      }
    }
    String time = Instant.ofEpochMilli(millis).toString();
    List<Long> revisions = found.stream().map(chain -> chain.end().revision()).distinct().sorted().toList();
    if (revisions.size() > 1) {
      throw new IOException(
          "a clock was set back, so the backup passes " + time + " more than once: at or just before the revisions "
              + revisions + ". Choose by revision");
    }
    return require(found, time, Position::timeMillis, millis);
  }

  private List<Chain> require(List<Chain> found, String moment, ToLongFunction<Position> scale, long wanted)
      throws IOException {
    if (!found.isEmpty()) {
      return found;
    }
    StringBuilder message = new StringBuilder("the backup does not cover " + moment);
    catalog.spans().stream()
        .filter(span -> scale.applyAsLong(span.end()) < wanted)
        .max(Comparator.comparingLong(span -> scale.applyAsLong(span.end())))
        .ifPresent(
            span -> {
              String gap = catalog.gapAfter(span);
              message.append(gap == null ? "" : ": " + gap);
              message.append("; the nearest earlier moment is ").append(span.end());
            });
    catalog.chains().stream()
        .map(Chain::start)
        .filter(start -> scale.applyAsLong(start) > wanted)
        .min(Comparator.comparingLong(scale))
        .ifPresent(start -> message.append("; the nearest later moment is ").append(start));
    throw new IOException(message.toString());
  }
}
