package dev.kvorum.state.backend;

import dev.kvorum.bolt.Checksums;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.bolt.SnapshotCheck;
import dev.kvorum.bolt.SnapshotReader;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The backend's file at one moment, read front to back: what Maintenance.Snapshot streams and a follower is sent.
///
/// Opened on the backend loop; then used and closed by one thread.
public final class BackendSnapshot implements AutoCloseable {
  private final BoltFile file;
  private final ReadTx tx;
  private final SnapshotReader reader;
  private final @Nullable SnapshotCheck check;
  private boolean closed;

  BackendSnapshot(BoltFile file) {
    file.retain();
    this.file = file;
    this.tx = file.bolt().beginRead();
    this.reader = tx.snapshot();
    Checksums checksums = file.bolt().checksums();
    this.check = checksums == null ? null : new SnapshotCheck(checksums, tx);
  }

  /// What a receiver gives to [ReceivedDigests#verifyAndRecord]. Null if the backend has no checksums.
  public @Nullable String digest() {
    return check == null ? null : check.digest();
  }

  public long sizeBytes() {
    return reader.sizeBytes();
  }

  public long remainingBytes() {
    return reader.remainingBytes();
  }

  /// Reads the next bytes, as many as fit. @return their number, or -1 at the end
  public int read(ByteBuffer target) throws IOException {
    int length = reader.read(target);
    if (check != null && length > 0) {
      check.verifyNext(target.slice(target.position() - length, length));
    }
    return length;
  }

  /// CRC-32C over everything but the entries that members need not share (Maintenance.Hash).
  public int hash() throws CorruptionException {
    return WholeHash.shared(tx);
  }

  /// The `storageVersion` the file records, such as `3.7.0`; empty when it records none.
  public String storageVersion() throws CorruptionException {
    byte[] value = meta(MetaKey.STORAGE_VERSION);
    return value == null ? "" : new String(value, StandardCharsets.UTF_8);
  }

  /// The last raft entry whose effects the file holds; 0 when none is recorded.
  public long consistentIndex() throws CorruptionException {
    byte[] value = meta(MetaKey.CONSISTENT_INDEX);
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  private byte @Nullable [] meta(Bytes key) throws CorruptionException {
    var bucket = tx.bucket(BucketName.META.bytes());
    return bucket == null ? null : bucket.get(key.array());
  }

  /// May be called twice.
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      tx.close();
      file.release();
    }
  }
}
