package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a history holds, by the names of its objects at one time.
public final class Catalog {
  private final History history;
  private final NavigableMap<ObjectName, Long> sizes;
  private final List<ObjectName> log;
  private final List<Chain> chains;

  private Catalog(History history, NavigableMap<ObjectName, Long> sizes) {
    this.history = history;
    this.sizes = sizes;
    this.log = withoutBranches(sizes.descendingKeySet().stream().filter(name -> !isSnapshot(name)).toList());
    this.chains = sizes.keySet().stream().filter(Catalog::isSnapshot).map(this::chainOf).toList();
  }

  /// The snapshots are listed last, so that each one that a listed segment names is included.
  public static Catalog read(History history) throws IOException {
    history.requireKnownFormat();
    NavigableMap<ObjectName, Long> sizes = new TreeMap<>();
    for (String directory : history.logDirectories()) {
      sizes.putAll(history.objectsIn(directory));
    }
    sizes.putAll(history.snapshots());
    return new Catalog(history, sizes);
  }

  /// What can be restored, oldest first.
  ///
  /// @param spans their segments are not objects of the store
  public record Outline(List<Chain> spans, NavigableMap<ObjectName, Long> snapshots, long storedBytes) {}

  /// Unlike [#read], this holds the names of only one directory at a time. It joins the segments between two gaps.
  public static Outline outline(History history) throws IOException {
    history.requireKnownFormat();
    NavigableMap<ObjectName, Long> joined = new TreeMap<>();
    long bytes = 0;
    for (String directory : history.logDirectories().reversed()) {
      NavigableMap<ObjectName, Long> segments = history.objectsIn(directory);
      bytes += sum(segments);
      List<ObjectName> newestFirst = new ArrayList<>(segments.descendingKeySet());
      if (!joined.isEmpty()) {
        newestFirst.addFirst(joined.pollFirstEntry().getKey());
      }
      for (ObjectName segment : withoutBranches(newestFirst).reversed()) {
        boolean isContinued = !joined.isEmpty() && joined.firstKey().afterIndex() <= segment.index();
        joined.put(isContinued ? join(segment, joined.pollFirstEntry().getKey()) : segment, 0L);
      }
    }
    NavigableMap<ObjectName, Long> snapshots = history.snapshots();
    joined.putAll(snapshots);
    return new Outline(new Catalog(history, joined).spans(), snapshots, bytes + sum(snapshots));
  }

  private static ObjectName join(ObjectName first, ObjectName last) {
    return new ObjectName(first.kind(), last.sequence(), first.afterIndex(), last.end(), last.id(), first.previousId());
  }

  private static long sum(Map<ObjectName, Long> sizes) {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  private static boolean isSnapshot(ObjectName name) {
    return name.kind() == ObjectName.Kind.SNAPSHOT;
  }

  /// Follows the links from the last segment. An old leader, or a repeated upload, can have left segments beside
  /// them. Where a link is broken, the nearest segment before it is next.
  private static List<ObjectName> withoutBranches(List<ObjectName> newestFirst) {
    List<ObjectName> path = new ArrayList<>();
    int at = 0;
    while (at < newestFirst.size()) {
      ObjectName segment = newestFirst.get(at++);
      path.add(segment);
      while (at < newestFirst.size() && newestFirst.get(at).index() > segment.afterIndex()) {
        at++;
      }
      for (int i = at; i < newestFirst.size() && newestFirst.get(i).index() == segment.afterIndex(); i++) {
        if (newestFirst.get(i).id() == segment.previousId()) {
          at = i;
          break;
        }
      }
    }
    return List.copyOf(path.reversed());
  }

  private Chain chainOf(ObjectName snapshot) {
    int from = -Collections.binarySearch(log, snapshot) - 1;
    int to = from;
    for (long index = snapshot.index(); to < log.size() && log.get(to).afterIndex() <= index; to++) {
      index = log.get(to).index();
    }
    return new Chain(snapshot, log.subList(from, to));
  }

  public History history() {
    return history;
  }

  /// All objects in the order of the log, with their sizes.
  public NavigableMap<ObjectName, Long> objects() {
    return Collections.unmodifiableNavigableMap(sizes);
  }

  /// The segments that restores use, oldest first.
  public List<ObjectName> log() {
    return log;
  }

  /// The longest chain of each snapshot, oldest first.
  public List<Chain> chains() {
    return chains;
  }

  /// The chains that are not part of an older chain. Every moment within them can be restored.
  public List<Chain> spans() {
    List<Chain> spans = new ArrayList<>();
    for (Chain chain : chains) {
      if (spans.isEmpty() || chain.end().index() > spans.getLast().end().index()) {
        spans.add(chain);
      }
    }
    return spans;
  }

  /// Why the log does not go on after `span`, or null if no segment follows.
  public @Nullable String gapAfter(Chain span) {
    ObjectName next = log.stream().filter(segment -> segment.index() > span.end().index()).findFirst().orElse(null);
    if (next == null) {
      return null;
    }
    boolean isRecorded =
        next.kind() == ObjectName.Kind.GAP
            && (next.previousId() == 0 || sizes.keySet().stream().anyMatch(name -> name.id() == next.previousId()));
    return isRecorded ? history.pathOf(next) + " records a gap" : history.pathOf(next.sequence() - 1) + " is missing";
  }
}
