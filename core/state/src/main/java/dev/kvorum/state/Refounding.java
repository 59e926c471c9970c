package dev.kvorum.state;

import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.WriteTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.MetaKey;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MemberJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// Turns a saved db into the initial state of a new cluster. Keys, users, leases and alarms stay. The membership and
/// the log position are replaced.
///
/// All changes are one transaction, which [#commit] ends. Like etcdutl, it leaves the cluster version and the Raft
/// configuration in `meta` unchanged, so both tools produce a db with the same hash.
public final class Refounding implements AutoCloseable {
  private final Bolt bolt;
  private final WriteTx tx;

  private Refounding(Bolt bolt, WriteTx tx) {
    this.bolt = bolt;
    this.tx = tx;
  }

  /// @throws CorruptionException when `db` is no sound database
  public static Refounding begin(Disk disk, Path db, BoltOptions options) throws IOException {
    Bolt.open(disk, db, BoltOptions.reading()).close(); // to write, a file of zeros would be opened as a new database
    Bolt bolt = Bolt.open(disk, db, options);
    try {
      return new Refounding(bolt, bolt.beginWrite());
    } catch (IOException | RuntimeException e) {
      bolt.close();
      throw e;
    }
  }

  /// Replaces all current and removed members with the founders.
  public void members(List<ClusterMember> founders) throws CorruptionException {
    clear(BucketName.MEMBERS_REMOVED);
    Bucket members = clear(BucketName.MEMBERS);
    bucket(BucketName.CLUSTER);
    for (ClusterMember member : founders) {
      members.put(text(MemberIds.toHex(member.id())), text(MemberJson.encode(member)));
    }
  }

  /// An alarm names a member of the old cluster. The new members raise it again if its cause is left.
  public void clearAlarms() throws CorruptionException {
    clear(BucketName.ALARM);
  }

  /// The caller has deleted the keys of the leases.
  void clearLeases() throws CorruptionException {
    clear(BucketName.LEASE);
  }

  /// The entry of the new log that this state belongs to.
  public void position(long index, long term) throws CorruptionException {
    Bucket meta = bucket(BucketName.META);
    meta.put(MetaKey.CONSISTENT_INDEX.array(), number(index));
    meta.put(MetaKey.TERM.array(), number(term));
  }

  /// The newest revision; 0 when there is none.
  public long revision() throws CorruptionException {
    Cursor last = bucket(BucketName.KEY).cursor();
    return last.last() ? RevisionKey.main(last.key()) : 0;
  }

  /// Bumps the revision to `revision` and marks all older history as compacted. Clients may have seen revisions newer
  /// than the snapshot, so those numbers must not be reused, and their watches must end.
  public void skipTo(long revision) throws CorruptionException {
    bucket(BucketName.KEY).put(RevisionKey.encode(revision, 0), new byte[0]);
    bucket(BucketName.META).put(MetaKey.SCHEDULED_COMPACT_REV.array(), RevisionKey.encode(revision, 0));
  }

  /// Makes it durable.
  public void commit() throws IOException {
    tx.commit();
  }

  private Bucket clear(BucketName name) throws CorruptionException {
    tx.deleteBucket(text(name.text()));
    return bucket(name);
  }

  /// Databases older than 3.5 lack some.
  private Bucket bucket(BucketName name) throws CorruptionException {
    return tx.createBucketIfAbsent(text(name.text()));
  }

  private static byte[] text(String text) {
    return Bytes.utf8(text).array();
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  @Override
  public void close() throws IOException {
    bolt.close();
  }
}
