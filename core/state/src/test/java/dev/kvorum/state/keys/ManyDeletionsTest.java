package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.StateOptions;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A request that deletes more keys than one would hold in memory one by one.
class ManyDeletionsTest {
  private static final int KEYS = 20_000;
  private static final long JOIN_MILLIS = 60_000;

  @TempDir Path directory;

  private static Bytes key(int i) {
    return Bytes.utf8("many/%06d".formatted(i));
  }

  private static void fill(KvStore store, long lease) {
    KvTxn txn = store.begin();
    for (int i = 0; i < KEYS; i++) {
      txn.put(key(i), Bytes.utf8("v" + i), lease);
    }
    txn.end();
    store.publish();
  }

  /// The index is shown to readers while it is being changed.
  @Test
  void readersSeeAllOfItOrNothing() throws Exception {
    AtomicBoolean stopped = new AtomicBoolean();
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    try (StoreRig rig = new StoreRig(directory.resolve("db"), LeaseBinding.NONE, 4)) {
      fill(rig.store, 0);
      List<Thread> readers = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        readers.add(Thread.ofPlatform().start(() -> read(rig.store, stopped, failure)));
      }
      for (int round = 0; round < Tier.count(5, 20) && failure.get() == null; round++) {
        KvTxn txn = rig.store.begin();
        assertThat(txn.deleteRange(KeyRange.prefix(Bytes.utf8("many/")))).isEqualTo(KEYS);
        txn.end();
        rig.store.publish();
        rig.commit();
        fill(rig.store, 0);
      }
      stopped.set(true);
      for (Thread reader : readers) {
        reader.join(JOIN_MILLIS);
        assertThat(reader.isAlive()).isFalse();
      }
    }
    if (failure.get() != null) {
      throw new AssertionError(failure.get());
    }
  }

  private static void read(KvStore store, AtomicBoolean stopped, AtomicReference<@Nullable Throwable> failure) {
    RangeOptions three = RangeOptions.LATEST.limit(3);
    try {
      while (!stopped.get() && failure.get() == null) {
        try (KvView view = store.view()) {
          long expected = view.currentRevision() % 2 == 0 ? KEYS : 0;
          assertThat(view.count(KeyRange.all(), 0)).isEqualTo(expected);
          RangeResult first = view.range(KeyRange.from(key(KEYS / 2)), three);
          assertThat(first.count()).isEqualTo(expected / 2);
          assertThat(first.kvs().length).isEqualTo(expected == 0 ? 0 : 3);
          KeyScan scan = new KeyScan(view, KeyRange.all(), three);
          while (scan.measure(view, 100)) {
            // to its end
          }
          assertThat(scan.count()).isEqualTo(expected);
          assertThat(view.get(key(KEYS - 1), 0) != null).isEqualTo(expected > 0);
        }
      }
    } catch (Throwable e) {
      failure.compareAndSet(null, e);
    }
  }

  @Test
  void eachDeletionIsInTheHistoryAndInTheFile() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      fill(rig.store, 0);
      KvTxn txn = rig.store.begin();
      txn.put(Bytes.utf8("a"), Bytes.utf8("1"), 0);
      txn.deleteRange(KeyRange.range(key(5), key(KEYS)));
      txn.put(key(7), Bytes.utf8("again"), 0);
      txn.deleteRange(KeyRange.all());
      Changes changes = txn.end().changes();
      assertThat(changes.isHeld()).isFalse();
      assertThat(changes.puts()).isEqualTo(2);
      assertThat(changes.deletes()).isEqualTo(KEYS + 2);
      rig.store.publish();
      checkEvents(changes.events());
      try (KvView view = rig.store.view()) {
        checkEvents(view.events(3, 3, 1, null).events());
      }
      int hash = hash(rig);
      rig.commit();
      assertThat(hash(rig)).isEqualTo(hash);
      rig.crashAndReopen();
      rig.store.checkInvariants();
      assertThat(hash(rig)).isEqualTo(hash);
      try (KvView view = rig.store.view()) {
        checkEvents(view.events(3, 3, 1, null).events());
        assertThat(view.count(KeyRange.all(), 0)).isZero();
        assertThat(view.count(KeyRange.all(), 2)).isEqualTo(KEYS);
      }
    }
  }

  private static int hash(StoreRig rig) throws IOException {
    try (KvView view = rig.store.view()) {
      return view.hashByRevision(0).hash();
    }
  }

  private static void checkEvents(List<Event> events) {
    List<String> expected = new ArrayList<>();
    expected.add("PUT a");
    for (int i = 5; i < KEYS; i++) {
      expected.add("DELETE " + key(i).toUtf8());
    }
    expected.add("PUT " + key(7).toUtf8());
    expected.add("DELETE a");
    for (int i = 0; i < 5; i++) {
      expected.add("DELETE " + key(i).toUtf8());
    }
    expected.add("DELETE " + key(7).toUtf8());
    assertThat(events).extracting(event -> event.type() + " " + event.key().toUtf8()).isEqualTo(expected);
    for (int i = 0; i < events.size(); i++) {
      assertThat(events.get(i).sub()).isEqualTo(i);
      assertThat(events.get(i).main()).isEqualTo(3);
    }
  }

  /// A deletion is the way out of a full memory: it may take little of it.
  @Test
  void aDeletedKeyTakesSomeBytesMoreThanALivingOne() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      fill(rig.store, 0);
      rig.commit();
      long living = rig.store.heapBytes();
      KvTxn txn = rig.store.begin();
      txn.deleteRange(KeyRange.all());
      txn.end();
      rig.store.publish();
      assertThat(rig.store.heapBytes() - living).isLessThan(16 * KEYS);
      assertThat(rig.backend.pendingBytes()).isZero();
    }
  }

  @Test
  void theKeysOfALeaseGoTogetherWhereverTheyLie() throws IOException {
    for (int others : new int[] {10, StateOptions.CHANGES_HELD_MAX * 40}) {
      NotedLeases leases = new NotedLeases();
      try (StoreRig rig = new StoreRig(directory.resolve("db" + others), leases)) {
        KvTxn txn = rig.store.begin();
        for (int i = 0; i < others; i++) {
          txn.put(Bytes.utf8("%05d/other".formatted(i)), Bytes.EMPTY, 0);
        }
        for (int i = 0; i < 1_500; i++) {
          txn.put(Bytes.utf8("%05d/leased".formatted(i)), Bytes.EMPTY, 7);
        }
        txn.end();
        KvTxn end = rig.store.begin();
        leases.deleteAll(7, end);
        Changes changes = end.end().changes();
        rig.store.publish();
        assertThat(changes.events()).hasSize(1_500);
        assertThat(changes.events().getLast().key()).isEqualTo(Bytes.utf8("01499/leased"));
        leases.checkInvariants();
        rig.commit();
        leases.forget();
        rig.crashAndReopen();
        try (KvView view = rig.store.view()) {
          assertThat(view.count(KeyRange.all(), 0)).isEqualTo(others);
          assertThat(view.events(3, 3, 1, null).events()).hasSize(1_500);
        }
      }
    }
  }
}
