package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import java.util.List;
import java.util.function.Predicate;

/// A snapshot, and segments that follow it without a gap. The first segment may begin before the snapshot.
public record Chain(ObjectName snapshot, List<ObjectName> segments) {
  public Position start() {
    return snapshot.end();
  }

  public Position end() {
    return positionAfter(segments.size());
  }

  Position positionAfter(int segmentCount) {
    return segmentCount == 0 ? start() : segments.get(segmentCount - 1).end();
  }

  Chain limit(int segmentCount) {
    return new Chain(snapshot, segments.subList(0, segmentCount));
  }

  /// The shortest beginning of this chain whose end is `enough`, or the whole chain.
  public Chain until(Predicate<Position> enough) {
    int count = 0;
    while (count < segments.size() && !enough.test(positionAfter(count))) {
      count++;
    }
    return limit(count);
  }
}
