package dev.kvorum.sim.part;

import dev.kvorum.env.Bytes;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.HardState;
import dev.kvorum.sim.world.Trace;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalMetadata;
import dev.kvorum.wal.WalOptions;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A log, written as a member of a busy cluster with many leaders writes it: whatever a crash leaves must hold all that
/// was acknowledged, in order, and of what came after only a beginning.
public final class LogLives extends Lives {
  private static final Path DIRECTORY = Path.of("/member/wal");
  private static final WalMetadata METADATA = new WalMetadata(7, 77);
  private static final ConfState ONE_VOTER = new ConfState(List.of(7L), List.of(), List.of(), List.of(), false);

  private final WalOptions options;
  private final int dataBytesMax;
  private Held acknowledged = new Held();
  /// What was written since, in order: entries, hard states, marks.
  private final List<Object> underWay = new ArrayList<>();
  /// All of it.
  private Held now = new Held();
  /// The last one tried, which a crash may have kept from the log: nobody sees it there before its index is committed.
  private WalSnapshot newestMark = WalSnapshot.EMPTY;
  private @Nullable Wal wal;

  /// What a log holds.
  private static final class Held {
    NavigableMap<Long, Entry> entries = new TreeMap<>();
    HardState state = HardState.EMPTY;
    List<WalSnapshot> marks = new ArrayList<>();
    /// The last snapshot of a leader that all before it gave way to.
    long receivedIndex;

    Held copy() {
      Held copy = new Held();
      copy.entries = new TreeMap<>(entries);
      copy.state = state;
      copy.marks = new ArrayList<>(marks);
      copy.receivedIndex = receivedIndex;
      return copy;
    }

    void take(Object record) {
      switch (record) {
        case Entry entry -> {
          entries.tailMap(entry.index(), true).clear();
          entries.put(entry.index(), entry);
        }
        case HardState next -> {
          state = next;
          WalSnapshot start = start();
          Entry ours = entries.get(start.index());
          if (start.index() > receivedIndex && (ours == null || ours.term() != start.term())) {
            entries.clear();
            receivedIndex = start.index();
          }
        }
        default -> marks.add((WalSnapshot) record);
      }
    }

    /// The newest mark whose index it knows to be committed.
    WalSnapshot start() {
      return marks.stream()
          .filter(mark -> mark.index() <= state.commit())
          .max(Comparator.comparingLong(WalSnapshot::index))
          .orElse(WalSnapshot.EMPTY);
    }

    long lastIndex() {
      return Math.max(receivedIndex, entries.isEmpty() ? 0 : entries.lastKey());
    }

    boolean is(WalSnapshot start, Wal.Opened opened) {
      return start().index() == start.index()
          && start().term() == start.term()
          && state.equals(opened.hardState())
          && List.copyOf(entries.tailMap(start.index(), false).values()).equals(opened.entries());
    }
  }

  public LogLives(SplittableRandom random, Trace trace) {
    super("log", random, trace);
    options = new WalOptions(4_096L << random.nextInt(5), 4_096 << Math.max(0, random.nextInt(6) - 3), false);
    dataBytesMax = 60 << random.nextInt(4);
  }

  @Override
  void open() throws IOException {
    if (!Wal.exists(disk, DIRECTORY)) {
      if (!acknowledged.entries.isEmpty()) {
        throw found("durability", "is gone");
      }
      disk.createDirectories(DIRECTORY.getParent());
      disk.syncDirectory(DIRECTORY.getParent().getParent());
      wal = Wal.create(disk, DIRECTORY, METADATA, options);
      adopt(new Held());
      return;
    }
    WalSnapshot start = Wal.validSnapshots(disk, DIRECTORY).getLast();
    Wal.Opened opened = Wal.open(disk, DIRECTORY, start, options);
    wal = opened.wal();
    adopt(judge(start, opened));
    if (newestMark.index() > now.state.commit()) {
      receive(); // the leader sends another
    }
  }

  private Held judge(WalSnapshot start, Wal.Opened opened) {
    Held held = acknowledged.copy();
    if (held.is(start, opened)) {
      return held;
    }
    for (Object record : underWay) {
      held.take(record);
      if (held.is(start, opened)) {
        return held;
      }
    }
    throw found(
        "durability",
        "holds behind %s %s and %d entries up to %s; acknowledged were %d up to %d, %s, behind %s, and %d records under way"
            .formatted(
                start, opened.hardState(), opened.entries().size(),
                opened.entries().isEmpty() ? "none" : opened.entries().getLast().index(),
                acknowledged.entries.size(), acknowledged.lastIndex(), acknowledged.state, acknowledged.start(),
                underWay.size()));
  }

  private void adopt(Held held) {
    now = held;
    acknowledge();
  }

  private void acknowledge() {
    acknowledged = now.copy();
    underWay.clear();
  }

  private Wal wal() {
    return Objects.requireNonNull(wal);
  }

  // ---- What is done with it

  @Override
  void work() throws IOException {
    switch (random.nextInt(16)) {
      case 0, 1, 2, 3, 4 -> append(now.state, entries(term(), now.lastIndex() + 1, 1 + random.nextInt(4)));
      case 5, 6 -> append(now.state, entries(term(), now.lastIndex() + 1, 1 + random.nextInt(80)));
      case 7, 8 -> commit();
      case 9 -> cutBack();
      case 10 -> mark();
      case 11 -> {
        if (random.nextInt(4) == 0) {
          receive();
        }
      }
      case 12 -> wal().prepareNext();
      case 13 -> {
        Runnable ahead = wal().writeAhead(4_096);
        if (ahead != null) {
          ahead.run();
        }
      }
      case 14 -> WalReading.purge(disk, DIRECTORY, 1 + random.nextInt(3));
      default -> vote();
    }
    if (random.nextInt(3) > 0) {
      sync();
    }
  }

  private long term() {
    return Math.max(1, now.state.term());
  }

  private List<Entry> entries(long term, long from, int count) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] data = new byte[random.nextInt(dataBytesMax)];
      random.nextBytes(data);
      entries.add(new Entry(EntryType.NORMAL, term, from + i, Bytes.wrap(data)));
    }
    return entries;
  }

  /// A state that has not changed is not written again, except now and then.
  private void append(HardState state, List<Entry> entries) throws IOException {
    entries.forEach(this::note);
    if (!state.isEmpty() && state.equals(now.state) && random.nextInt(4) > 0) {
      wal().append(HardState.EMPTY, entries);
      return;
    }
    HardState next = state.isEmpty() ? new HardState(term(), 0, 0) : state;
    note(next);
    wal().append(next, entries);
  }

  private void note(Object record) {
    underWay.add(record);
    now.take(record);
  }

  private void sync() throws IOException {
    boolean needed = wal().needsSync();
    wal().sync();
    if (needed) {
      acknowledge();
    }
  }

  private void commit() throws IOException {
    long commit = random.nextLong(now.state.commit(), now.lastIndex() + 1);
    append(new HardState(term(), now.state.vote(), commit), List.of());
  }

  /// Another leader has others, and fewer, from somewhere behind the commit on.
  private void cutBack() throws IOException {
    long least = now.state.commit() + 1;
    if (least <= now.lastIndex()) {
      long from = random.nextLong(least, now.lastIndex() + 1);
      append(new HardState(term() + 1, 0, now.state.commit()), entries(term() + 1, from, 1 + random.nextInt(3)));
    }
  }

  private void vote() throws IOException {
    append(new HardState(term() + 1, random.nextInt(7), now.state.commit()), List.of());
  }

  /// A snapshot of its own.
  private void mark() throws IOException {
    long index = now.state.commit();
    Entry there = now.entries.get(index);
    if (there != null && index > newestMark.index()) {
      save(new WalSnapshot(index, there.term(), ONE_VOTER));
      wal().releaseTo(index);
    }
  }

  /// One from the leader, beyond the log or within: nothing of it counts any more.
  private void receive() throws IOException {
    long known = Math.max(now.state.commit(), newestMark.index());
    long index = known + 1 + random.nextInt(20);
    long term = Math.max(term(), newestMark.term()) + 1;
    save(new WalSnapshot(index, term, ONE_VOTER));
    append(new HardState(term, 0, index), List.of());
    wal().sync();
    acknowledge();
    wal().releaseTo(index);
  }

  private void save(WalSnapshot mark) throws IOException {
    newestMark = mark;
    note(mark);
    wal().saveSnapshot(mark);
    acknowledge();
  }

  @Override
  void letGo(End end) {
    wal = null;
  }
}
