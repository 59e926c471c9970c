package dev.kvorum.backup.restore;

import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.backup.format.WrongKeyException;
import dev.kvorum.state.ApplyOutcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Proves that a history can be restored. It reads every object, replays the log from each snapshot to the next one,
/// and compares the result with that snapshot.
public final class Verification {
  private final Catalog catalog;
  private final History history;
  private final Workspace workspace;
  private final NavigableSet<ObjectName> unread;
  private final NavigableMap<ObjectName, String> problems = new TreeMap<>();
  private final List<String> gaps = new ArrayList<>();
  private final Set<String> retainedFrom = new TreeSet<>();
  private long requests;

  /// @param problems each names an object that is damaged or missing
  /// @param gaps the gaps that the cluster has recorded, with their reasons
  /// @param requests how many were replayed
  public record Report(List<String> problems, List<String> gaps, long requests) {}

  private Verification(Catalog catalog, Workspace outer) {
    this.catalog = catalog;
    this.history = catalog.history();
    this.unread = new TreeSet<>(catalog.objects().keySet());
    this.workspace =
        new Workspace(
            outer.disk(),
            outer.file(),
            outer.threads(),
            new Workspace.Listener() {
              @Override
              public void unpacking(Chain chain) {
                outer.listener().unpacking(chain);
              }

              @Override
              public void read(Segment segment) {
                checkHeader(segment);
                outer.listener().read(segment);
              }

              @Override
              public void applied(LogRecord record, ApplyOutcome outcome) {
                requests++;
              }
            });
  }

  /// @throws IOException if the store or the local disk fails
  public static Report run(Catalog catalog, Workspace workspace) throws IOException {
    Verification verification = new Verification(catalog, workspace);
    verification.replayAll();
    verification.readRemainingSegments();
    return verification.report();
  }

  private void replayAll() throws IOException {
    List<Chain> chains = catalog.chains();
    StateSummary replayed = null;
    for (int i = 0; i < chains.size(); i++) {
      ObjectName snapshot = chains.get(i).snapshot();
      unread.remove(snapshot);
      try {
        replayed = replay(chains.get(i), replayed, i + 1 < chains.size() ? chains.get(i + 1).start().index() : -1);
      } catch (DamagedObjectException | WrongKeyException e) {
        problems.put(snapshot, String.valueOf(e.getMessage()));
        replayed = null;
      }
    }
  }

  /// @param expected what the replay of the preceding chain has led to, or null
  /// @param nextIndex of the next snapshot, or -1
  /// @return the state at `nextIndex`, or null if the chain does not reach it
  private @Nullable StateSummary replay(Chain chain, @Nullable StateSummary expected, long nextIndex)
      throws IOException {
    long lastIndex = nextIndex < 0 ? Long.MAX_VALUE : nextIndex;
    try (Replay replay = Replay.open(chain.until(end -> end.index() >= lastIndex), catalog, workspace)) {
      if (expected != null && !expected.equals(StateSummary.of(replay.machine()))) {
        throw history.damaged(chain.snapshot(), "holds other keys, leases or users than the log before it leads to");
      }
      replay.apply(record -> record.index() > lastIndex);
      return replay.position().index() == nextIndex ? StateSummary.of(replay.machine()) : null;
    }
  }

  private void readRemainingSegments() throws IOException {
    List<ObjectName> names = List.copyOf(unread);
    SegmentReader reader = new SegmentReader(catalog, names, workspace.threads());
    for (ObjectName name : names) {
      try {
        checkHeader(reader.next());
      } catch (DamagedObjectException | WrongKeyException e) {
        problems.put(name, String.valueOf(e.getMessage()));
      }
    }
  }

  private void checkHeader(Segment segment) {
    unread.remove(segment.name());
    SegmentHeader header = segment.header();
    retainedFrom.add(header.getRetainedFrom());
    ObjectName previous = segment.previous();
    for (ObjectName named : Arrays.asList(previous, ObjectName.parse(header.getSnapshot()))) {
      if (named != null && !catalog.objects().containsKey(named)) {
        problems.put(named, history.pathOf(named) + " is missing");
      }
    }
    if (segment.name().kind() == ObjectName.Kind.GAP && previous != null) {
      String end =
          catalog.chains().stream()
              .filter(chain -> chain.snapshot().index() >= segment.name().index())
              .map(chain -> chain.start().toString())
              .findFirst()
              .orElse("the next snapshot");
      gaps.add("from " + previous.end() + " to " + end + ": " + header.getGapReason());
    }
  }

  private Report report() throws IOException {
    ObjectName tail = history.tail();
    if (tail != null && !problems.isEmpty() && !problems.containsKey(tail)) {
      try { // the retention may have deleted objects meanwhile
        retainedFrom.add(history.readHeader(tail).getRetainedFrom());
      } catch (DamagedObjectException | WrongKeyException e) {
        problems.put(tail, String.valueOf(e.getMessage()));
      }
    }
    retainedFrom.stream().map(ObjectName::parse).filter(Objects::nonNull)
        .forEach(kept -> problems.headMap(kept).clear());
    if (!catalog.chains().isEmpty() && beginsWith(catalog.chains().getFirst().snapshot())) {
      problems.headMap(catalog.chains().getFirst().snapshot()).clear();
    }
    return new Report(problems.values().stream().distinct().toList(), gaps, requests);
  }

  /// Whether the log before `snapshot` is gone, as after a deletion by the retention. On a full store, no segment can
  /// record that deletion first.
  private boolean beginsWith(ObjectName snapshot) {
    return snapshot.sequence() > 1
        && catalog.log().stream().noneMatch(segment -> segment.sequence() == snapshot.sequence() - 1);
  }
}
