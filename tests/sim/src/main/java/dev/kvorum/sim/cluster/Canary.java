package dev.kvorum.sim.cluster;

import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.RevisionKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A key that is written once, and whose stored value the simulator changes. No transaction reads it, so the change
/// does not affect other keys, and the judges of those keys need no excuse.
public final class Canary {
  public static final Bytes KEY = Bytes.utf8("amount");
  public static final String VALUE = "AMOUNT=1000";

  private static final String CHANGED = "AMOUNT=9000";
  private static final int MASK = '1' ^ '9';

  private Canary() {}

  public static boolean isChangedIn(byte[] message) {
    return text(message).contains(CHANGED);
  }

  public static boolean isChangedInDatabase(byte[] database) {
    return changedRevision(database) != 0;
  }

  /// The last revision with the changed value. Free pages do not count. 0 if there is none, or the database does not
  /// open.
  public static long changedRevision(byte[] database) {
    if (!isChangedIn(database)) {
      return 0;
    }
    SimDisk disk = Databases.disk();
    Path file = Path.of("/db");
    try {
      disk.store(file, database);
      try (Bolt bolt = Bolt.open(disk, file, BoltOptions.reading()); ReadTx tx = bolt.beginRead()) {
        Cursor cursor = Objects.requireNonNull(tx.bucket(Bytes.utf8(BucketName.KEY.text()).array())).cursor();
        long revision = 0;
        for (boolean hasRecord = cursor.first(); hasRecord; hasRecord = cursor.next()) {
          revision = isChangedIn(cursor.value()) ? RevisionKey.main(cursor.key()) : revision;
        }
        return revision;
      }
    } catch (IOException e) {
      return 0;
    }
  }

  /// A copy of `database` with the original value.
  public static byte[] restoredIn(byte[] database) {
    return text(database).replace(CHANGED, VALUE).getBytes(StandardCharsets.ISO_8859_1);
  }

  /// @return whether the value occurs
  static boolean change(byte[] database) {
    List<Integer> offsets = offsets(database, VALUE);
    offsets.forEach(offset -> database[offset] ^= (byte) MASK);
    return !offsets.isEmpty();
  }

  static boolean change(SimDisk disk, Path file) throws IOException {
    return flip(disk, file, VALUE);
  }

  static void changeBack(SimDisk disk, Path file) throws IOException {
    flip(disk, file, CHANGED);
  }

  private static boolean flip(SimDisk disk, Path file, String value) throws IOException {
    List<Integer> offsets = offsets(disk.contents(file), value);
    for (int offset : offsets) {
      disk.rot(file, offset, MASK);
    }
    return !offsets.isEmpty();
  }

  private static List<Integer> offsets(byte[] bytes, String value) {
    String text = text(bytes);
    List<Integer> offsets = new ArrayList<>();
    for (int at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + 1)) {
      offsets.add(at + VALUE.indexOf('1'));
    }
    return offsets;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
