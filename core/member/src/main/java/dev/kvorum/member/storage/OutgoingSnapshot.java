package dev.kvorum.member.storage;

import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.state.membership.MemberIds;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One snapshot for one member, from Raft's request to the report, with its deadline. Owned by the apply loop.
///
/// Raft sends the member no entries until the report comes, so a transfer must not stay silent for ever. The deadline
/// bounds the time without progress, not the duration. Silence is counted in checks, so that a pause of this process
/// is not taken for a silent receiver.
final class OutgoingSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(OutgoingSnapshot.class);

  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Longer than the deadlines of streams: the receiver's disk may stall while the database is written.
  private static final long SILENT_SECONDS_MAX = 30;

  /// etcd syncs the whole database before it answers. It gets time for that at this rate, up to the limit.
  private static final long SYNCED_BYTES_PER_SECOND = 4 << 20;

  private static final long SYNC_SECONDS_MAX = 270;

  private final Loop loop;
  private final PeerLinks links;
  private final long receiver;
  private final long activeSinceNanos;
  private final Runnable onSilence;
  private Cancellable nextCheck;
  private SnapshotTransfer transfer = SnapshotTransfer.NONE;
  private boolean isBegun;
  private boolean isEnded;
  private long sizeBytes;
  private long sentBytes;
  private long silentSeconds;

  /// @param onSilence runs on `loop` when the deadline has passed
  OutgoingSnapshot(Loop loop, PeerLinks links, long receiver, Runnable onSilence) {
    this.loop = loop;
    this.links = links;
    this.receiver = receiver;
    this.activeSinceNanos = links.activeSinceNanos(receiver);
    this.onSilence = onSilence;
    this.nextCheck = loop.schedule(CHECK_NANOS, this::check);
  }

  /// The backend has opened the database, and the links have begun to send it.
  void begun(SnapshotTransfer begun, long databaseBytes) {
    transfer = begun;
    sizeBytes = databaseBytes;
    isBegun = true;
    silentSeconds = 0;
    if (isEnded) {
      transfer.cancel();
    }
  }

  /// Stops the checks, and the transfer if that still runs.
  void end() {
    isEnded = true;
    nextCheck.cancel();
    transfer.cancel();
  }

  private void check() {
    long sentNow = transfer.sentBytes();
    silentSeconds = sentNow == sentBytes ? silentSeconds + 1 : 0;
    sentBytes = sentNow;
    if (isBegun && silentSeconds >= silentSecondsMax()) {
      warn("canceled a silent database snapshot transfer; it will be retried");
      onSilence.run();
      return;
    }
    if (!isBegun && silentSeconds % SILENT_SECONDS_MAX == 0) {
      warn("database snapshot is not sent yet"); // another attempt would queue behind the same disk work
    }
    nextCheck = loop.schedule(CHECK_NANOS, this::check);
  }

  /// A receiver that was out of reach meanwhile has probably restarted, and has nothing to sync.
  private long silentSecondsMax() {
    boolean maySync = sentBytes >= sizeBytes && links.activeSinceNanos(receiver) == activeSinceNanos;
    return SILENT_SECONDS_MAX + (maySync ? Math.min(SYNC_SECONDS_MAX, sizeBytes / SYNCED_BYTES_PER_SECOND) : 0);
  }

  private void warn(String message) {
    LOG.atWarn()
        .addKeyValue("remote-peer-id", MemberIds.toHex(receiver))
        .addKeyValue("waiting-for", awaited())
        .addKeyValue("silent-for", Duration.ofSeconds(silentSeconds))
        .addKeyValue("sent-bytes", sentBytes)
        .addKeyValue("bytes", sizeBytes)
        .log(message);
  }

  private String awaited() {
    if (!isBegun) {
      return "the local backend to commit";
    }
    return sentBytes < sizeBytes ? "the receiver to take more of the database" : "the receiver's response";
  }

  /// Fails the transfer now, as silence would.
  void abandon() {
    onSilence.run();
  }
}
