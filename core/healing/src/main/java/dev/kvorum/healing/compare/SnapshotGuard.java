package dev.kvorum.healing.compare;

import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.member.MemberView;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.state.keys.HistoryScan;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps a leader's database from replacing this member's data if the two contradict each other. This member's copy may
/// be the last right one. Any thread.
final class SnapshotGuard {
  /// In election timeouts. The leader sends its database again at once, and the members need time to decide.
  private static final int REFUSAL_WAIT = 5;

  private final MemberView local;
  private final Copies copies;
  private final RecordDispute dispute;
  private final boolean compares;
  private volatile long refusesUntilNanos;

  SnapshotGuard(MemberView local, Copies copies, RecordDispute dispute) {
    this.local = local;
    this.copies = copies;
    this.dispute = dispute;
    this.compares = local.config().healing().selfHeal() && local.config().healing().compareNanos() > 0;
    this.refusesUntilNanos = local.world().clock().nanos();
  }

  SnapStore.DatabaseCheck receiving(long index) throws IOException {
    if (refusesUntilNanos - local.world().clock().nanos() > 0 && !local.isDamaged()) {
      throw new IOException("the last database from the leader has contradicted the data of this member");
    }
    return (disk, file) -> {
      boolean isChecked = compares && !local.isDamaged() && dispute.canBeDecided();
      copies.add(new Copies.Received(index, isChecked ? check(disk, file) : 0));
    };
  }

  /// @return the revision up to which no record has other content in `file`
  private long check(Disk disk, Path file) throws IOException {
    HistoryScan.Row changed;
    long revision;
    try (KvView view = local.state().view();
        Bolt bolt = Bolt.open(disk, file, BoltOptions.reading());
        ReadTx tx = bolt.beginRead()) {
      Bucket keys = tx.bucket(Bytes.utf8(BucketName.KEY.text()).array());
      revision = view.currentRevision();
      changed = keys == null ? null : firstChanged(view, keys);
    } catch (CorruptionException | IllegalStateException damagedOrStopped) {
      return 0; // the checksums report that
    }
    if (changed == null) {
      return revision;
    }
    refusesUntilNanos = local.world().clock().nanos() + REFUSAL_WAIT * local.electionNanos();
    dispute.raise(changed.revision());
    throw new IOException("the leader's database has other content at revision " + changed.revision().main());
  }

  /// A record that only one of the two has is no evidence, because of compactions.
  private static HistoryScan.@Nullable Row firstChanged(KvView view, Bucket keys) throws CorruptionException {
    RevisionRange rest = RevisionRange.of(0, view.currentRevision());
    while (!rest.isEmpty()) {
      List<HistoryScan.Row> rows = new ArrayList<>();
      rest = rest.startingAt(SliceHasher.scan(rest, view.compactRevision()).read(view, rows::add));
      for (HistoryScan.Row row : rows) {
        byte[] other = keys.get(RevisionKey.encode(row.revision().main(), row.revision().sub(), row.isTombstone()));
        if (other != null && !Arrays.equals(other, row.record().array())) {
          return row;
        }
      }
    }
    return null;
  }
}
