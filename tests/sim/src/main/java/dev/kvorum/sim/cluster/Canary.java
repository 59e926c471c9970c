package dev.kvorum.sim.cluster;

import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.backend.BucketName;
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

  /// Free pages do not count. False if the database does not open.
  public static boolean isChangedInDatabase(byte[] database) {
    if (!isChangedIn(database)) {
      return false;
    }
    SimDisk disk = Databases.disk();
    Path file = Path.of("/db");
    try {
      disk.store(file, database);
      try (Bolt bolt = Bolt.open(disk, file, BoltOptions.reading()); ReadTx tx = bolt.beginRead()) {
        Cursor cursor = Objects.requireNonNull(tx.bucket(Bytes.utf8(BucketName.KEY.text()).array())).cursor();
        boolean hasRecord = cursor.first();
        while (hasRecord && !isChangedIn(cursor.value())) {
          hasRecord = cursor.next();
        }
        return hasRecord;
      }
    } catch (IOException e) {
      return false;
    }
  }

  /// A copy of `database` with the original value.
  public static byte[] restoredIn(byte[] database) {
    return text(database).replace(CHANGED, VALUE).getBytes(StandardCharsets.ISO_8859_1);
  }

  /// @return whether the value occurs
  static boolean change(byte[] database) {
    List<Integer> offsets = offsets(database);
    offsets.forEach(offset -> database[offset] ^= (byte) MASK);
    return !offsets.isEmpty();
  }

  static boolean change(SimDisk disk, Path file) throws IOException {
    List<Integer> offsets = offsets(disk.contents(file));
    for (int offset : offsets) {
      disk.rot(file, offset, MASK);
    }
    return !offsets.isEmpty();
  }

  private static List<Integer> offsets(byte[] bytes) {
    String text = text(bytes);
    List<Integer> offsets = new ArrayList<>();
    for (int at = text.indexOf(VALUE); at >= 0; at = text.indexOf(VALUE, at + 1)) {
      offsets.add(at + VALUE.indexOf('1'));
    }
    return offsets;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
