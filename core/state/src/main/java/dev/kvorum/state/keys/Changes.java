package dev.kvorum.state.keys;

import dev.kvorum.state.backend.Memtable;
import dev.kvorum.state.backend.PendingRows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The key changes of one write transaction.
///
/// The events of a small transaction are kept in memory. Those of a large one, such as the deletion of a million keys,
/// are built on demand from the pending backend writes. They can also be read from the history ([KvView#events]).
public final class Changes {
  public static final Changes NONE = new Changes(0, 0, List.of(), Memtable.Slice.EMPTY, 0);

  private final int puts;
  private final int deletes;
  private final @Nullable List<Event> held;
  private final Memtable.Slice rows;
  private final long revision;

  private Changes(int puts, int deletes, @Nullable List<Event> held, Memtable.Slice rows, long revision) {
    this.puts = puts;
    this.deletes = deletes;
    this.held = held;
    this.rows = rows;
    this.revision = revision;
  }

  static Changes held(int puts, List<Event> events) {
    return events.isEmpty() ? NONE : new Changes(puts, events.size() - puts, events, Memtable.Slice.EMPTY, 0);
  }

  /// @param rows in which those of `revision` are
  static Changes tooMany(int puts, int deletes, Memtable.Slice rows, long revision) {
    return new Changes(puts, deletes, null, rows, revision);
  }

  public int puts() {
    return puts;
  }

  public int deletes() {
    return deletes;
  }

  /// Whether there are so few that [#events] costs nothing.
  public boolean isHeld() {
    return held != null;
  }

  /// The changes in order, all of one revision.
  public List<Event> events() {
    if (held != null) {
      return held;
    }
    List<Event> events = new ArrayList<>(puts + deletes);
    PendingRows pending = new PendingRows(rows, revision, Long.MAX_VALUE);
    while (pending.next() && pending.main() == revision) {
      events.add(Event.of(pending.record(), pending.main(), pending.sub(), pending.isTombstone()));
    }
    return events;
  }

  @Override
  public String toString() {
    return held == null ? puts + " puts, " + deletes + " deletions" : held.toString();
  }
}
