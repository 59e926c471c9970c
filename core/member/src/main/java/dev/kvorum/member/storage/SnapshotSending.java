package dev.kvorum.member.storage;

import dev.kvorum.env.ByteSize;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the whole state to members that need more than the log in memory still has (Raft paper §7). Owned by the apply
/// loop.
///
/// Raft asks with a snapshot as old as its log; what goes out is the state as it is when the database can be read, with
/// the entries up to there and nothing later in it.
public final class SnapshotSending implements RaftLoop.SnapshotSender {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSending.class);

  private final StateMachine machine;
  private final ApplyLoop applyLoop;
  private final BackendLoop backendLoop;
  private final BackendCommits commits;
  private final PeerLinks links;
  private final Damage damage;
  /// By receiver. Raft waits for one snapshot per member, so a new request replaces the one before.
  private final Map<Long, OutgoingSnapshot> underway = new TreeMap<>();

  public SnapshotSending(
      StateMachine machine,
      ApplyLoop applyLoop,
      BackendLoop backendLoop,
      BackendCommits commits,
      PeerLinks links,
      Damage damage) {
    this.machine = machine;
    this.applyLoop = applyLoop;
    this.backendLoop = backendLoop;
    this.commits = commits;
    this.links = links;
    this.damage = damage;
    damage.whenFound(finding -> applyLoop.loop().execute(this::abandonAll));
  }

  private void abandonAll() {
    List.copyOf(underway.values()).forEach(OutgoingSnapshot::abandon);
  }

  /// From the raft loop.
  @Override
  public void send(Message.InstallSnapshot asked, Runnable failed) {
    applyLoop.whenSettled(
        (index, term) -> {
          if (index < asked.snapshot().index() || damage.isFound()) {
            failed.run();
            return;
          }
          OutgoingSnapshot outgoing = track(asked.to(), failed);
          MembershipView members = machine.membership().view();
          // after a restart the state is ahead of the index until the log is replayed. Its own index is what the snapshot
          // must say: who starts from it would find a database ahead of its log. And to wait for the replay may be to wait
          // for ever, where nothing commits without the receiver
          long applied = machine.applier().appliedIndex();
          Snapshot snapshot =
              applied > index
                  ? Memberships.snapshot(members, applied, machine.backend().batch().term())
                  : Memberships.snapshot(members, index, term);
          commits.commit();
          var message = new Message.InstallSnapshot(asked.to(), asked.from(), asked.term(), snapshot);
          backendLoop.openSnapshot(database -> handOver(message, database, outgoing));
        });
  }

  private OutgoingSnapshot track(long receiver, Runnable failed) {
    end(receiver);
    Runnable onSilence =
        () -> {
          end(receiver);
          failed.run();
        };
    OutgoingSnapshot outgoing = new OutgoingSnapshot(applyLoop.loop(), links, receiver, onSilence);
    underway.put(receiver, outgoing);
    return outgoing;
  }

  private void end(long receiver) {
    OutgoingSnapshot outgoing = underway.remove(receiver);
    if (outgoing != null) {
      outgoing.end();
    }
  }

  /// On the backend loop.
  private void handOver(Message.InstallSnapshot message, BackendSnapshot database, OutgoingSnapshot outgoing) {
    long sizeBytes = database.sizeBytes();
    LOG.atInfo()
        .addKeyValue("from", MemberIds.toHex(message.from()))
        .addKeyValue("to", MemberIds.toHex(message.to()))
        .addKeyValue("bytes", sizeBytes)
        .addKeyValue("size", ByteSize.text(sizeBytes))
        .log("sending merged snapshot");
    SnapshotTransfer transfer = links.sendSnapshot(message, database);
    applyLoop.loop().execute(() -> outgoing.begun(transfer, sizeBytes));
  }

  /// The snapshot for `receiver` has arrived, or failed. Any thread.
  ///
  /// @param tellRaft runs once the snapshot is no longer tracked, so that Raft never waits for an untracked snapshot
  public void ended(long receiver, Runnable tellRaft) {
    applyLoop
        .loop()
        .execute(
            () -> {
              end(receiver);
              tellRaft.run();
            });
  }
}
