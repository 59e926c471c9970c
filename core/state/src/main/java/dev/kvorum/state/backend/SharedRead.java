package dev.kvorum.state.backend;

import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A reference-counted bolt read transaction that many views share. The last release closes it.
///
/// The creator holds the first reference. Any thread; lock-free.
public final class SharedRead {
  private final ReadTx tx;
  private final Bucket keys;
  private final AtomicInteger holders = new AtomicInteger(1);

  SharedRead(ReadTx tx) throws CorruptionException {
    this.tx = tx;
    Bucket bucket = tx.bucket(BucketName.KEY.bytes());
    if (bucket == null) {
      tx.close();
      throw new CorruptionException(tx.bolt().path(), 0, "a database, but none of etcd's: it holds no keys");
    }
    this.keys = bucket;
  }

  /// @throws dev.kvorum.env.InvariantViolation when the last holder has let go already
  public void retain() {
    int before = holders.getAndIncrement();
    Invariant.check(before > 0, "a closed read transaction is retained");
  }

  public void release() {
    int left = holders.decrementAndGet();
    Invariant.check(left >= 0, "a read transaction is released too often");
    if (left == 0) {
      tx.close();
    }
  }

  /// The `key` bucket.
  public Bucket keys() {
    return keys;
  }

  public @Nullable Bucket bucket(BucketName name) throws CorruptionException {
    return tx.bucket(name.bytes());
  }

  public ReadTx tx() {
    return tx;
  }
}
