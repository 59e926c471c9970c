package dev.kvorum.state.backend;

import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.env.CorruptionException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// CRC-32C over a whole file: each bucket's name, then its keys and values, in order. etcd uses it for tests only,
/// because some buckets, such as the leases, may rightly differ between members.
public final class WholeHash {
  private static final byte[][] LOCAL = {
    MetaKey.TERM.array(), MetaKey.CONSISTENT_INDEX.array(), MetaKey.STORAGE_VERSION.array()
  };

  private WholeHash() {}

  /// Sees the rows of the `key` bucket as they are hashed.
  @FunctionalInterface
  public interface RowVisitor {
    void see(byte[] revision, byte[] record) throws CorruptionException;
  }

  /// As Maintenance.Hash: without the entries of `meta` that members need not share.
  static int shared(ReadTx tx) throws CorruptionException {
    return of(tx, true, (revision, record) -> {});
  }

  /// As `etcdutl snapshot status`: all there is.
  public static int all(ReadTx tx, RowVisitor keys) throws CorruptionException {
    return of(tx, false, keys);
  }

  private static int of(ReadTx tx, boolean skipLocal, RowVisitor keys) throws CorruptionException {
    CRC32C crc = new CRC32C();
    Cursor names = tx.cursor();
    for (boolean more = names.first(); more; more = names.next()) {
      byte[] name = names.key();
      crc.update(name);
      Bucket bucket = tx.bucket(name);
      if (bucket != null) {
        boolean holdsKeys = Arrays.equals(name, BucketName.KEY.bytes());
        update(crc, bucket, skipLocal && Arrays.equals(name, BucketName.META.bytes()), holdsKeys ? keys : null);
      }
    }
    return (int) crc.getValue();
  }

  private static void update(CRC32C crc, Bucket bucket, boolean skipLocal, @Nullable RowVisitor visitor)
      throws CorruptionException {
    Cursor cursor = bucket.cursor();
    for (boolean more = cursor.first(); more; more = cursor.next()) {
      byte[] key = cursor.key();
      if (skipLocal && isLocal(key)) {
        continue;
      }
      byte[] value = cursor.value();
      crc.update(key);
      crc.update(value);
      if (visitor != null) {
        visitor.see(key, value);
      }
    }
  }

  private static boolean isLocal(byte[] key) {
    for (byte[] local : LOCAL) {
      if (Arrays.equals(local, key)) {
        return true;
      }
    }
    return false;
  }
}
