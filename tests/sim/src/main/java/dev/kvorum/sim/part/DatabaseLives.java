package dev.kvorum.sim.part;

import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.Checker;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.bolt.WriteTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.sim.world.Trace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A database, written one transaction after another: whatever a crash leaves must be the state of the last that was
/// acknowledged, or of the one under way, whole.
public final class DatabaseLives extends Lives {
  private static final Path FILE = Path.of("/member/snap/db");
  private static final byte[] BUCKET = {'k', 'e', 'y'};

  private final BoltOptions options;
  private final int keys;
  private final int valueBytesMax;
  private final int changesMax;
  /// States that may be what a crash leaves, the oldest first: the last that is known to be durable, and what came after.
  private List<NavigableMap<String, Bytes>> possible = new ArrayList<>(List.of(new TreeMap<>()));
  private boolean powerFailed;
  private @Nullable Bolt bolt;

  public DatabaseLives(SplittableRandom random, Trace trace) {
    super("database", random, trace);
    options =
        BoltOptions.defaults()
            .withInitialMapBytes(0)
            .withPageSize(1_024 << random.nextInt(3))
            .withSyncFreelist(random.nextBoolean());
    keys = 1 << random.nextInt(4, 10);
    valueBytesMax = 16 << random.nextInt(7);
    changesMax = 1 << random.nextInt(6);
  }

  @Override
  void open() throws IOException {
    Path directory = FILE.getParent();
    disk.createDirectories(directory);
    disk.syncDirectory(directory.getParent());
    disk.syncDirectory(directory.getParent().getParent());
    Bolt opened = Bolt.open(disk, FILE, options);
    bolt = opened;
    disk.syncDirectory(directory);
    try (ReadTx tx = opened.beginRead()) {
      List<String> findings = Checker.findings(tx);
      if (!findings.isEmpty()) {
        throw found("durability", "is broken: " + findings);
      }
      NavigableMap<String, Bytes> state = contents(tx);
      if (!possible.contains(state)) {
        throw found("durability", "has " + state.size() + " keys, a state that it never was in, or is in no more");
      }
      possible = new ArrayList<>(possible.subList(powerFailed ? possible.indexOf(state) : 0, possible.indexOf(state) + 1));
    }
  }

  private static NavigableMap<String, Bytes> contents(ReadTx tx) throws IOException {
    NavigableMap<String, Bytes> contents = new TreeMap<>();
    Bucket bucket = tx.root().bucket(BUCKET);
    if (bucket != null) {
      Cursor cursor = bucket.cursor();
      for (boolean is = cursor.first(); is; is = cursor.next()) {
        contents.put(new String(cursor.key(), StandardCharsets.UTF_8), Bytes.wrap(cursor.value()));
      }
    }
    return contents;
  }

  @Override
  void work() throws IOException {
    NavigableMap<String, Bytes> next = new TreeMap<>(possible.getLast());
    try (WriteTx tx = Objects.requireNonNull(bolt).beginWrite()) {
      Bucket bucket = tx.createBucketIfAbsent(BUCKET);
      for (int i = random.nextInt(changesMax); i >= 0; i--) {
        String key = "k%04d".formatted(random.nextInt(keys));
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        if (random.nextInt(3) == 0) {
          bucket.delete(name);
          next.remove(key);
        } else {
          byte[] value = new byte[random.nextInt(valueBytesMax)];
          random.nextBytes(value);
          bucket.put(name, value);
          next.put(key, Bytes.wrap(value));
        }
      }
      possible.add(next);
      tx.commit();
      possible = new ArrayList<>(List.of(next));
    }
  }

  @Override
  void letGo(End end) {
    powerFailed = end == End.POWER_FAILS;
    Bolt open = bolt;
    bolt = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        // its memory was all that was wanted back
      }
    }
  }
}
