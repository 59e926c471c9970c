package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RawNode;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Moves the leadership to another member: on request, at a stop, and away from a stall. Owned by the raft loop.
public final class LeaderTransfers {
  private final RawNode node;
  private final MemberConfig config;
  private final Clock clock;
  private final Loop loop;
  private final LeadershipLog log;
  private volatile @Nullable Successors successors;
  private volatile long offeredTerm;
  private volatile Message.@Nullable TimeoutNow invitation;

  /// What the next leader gives each lease.
  public enum Ttls {
    /// As in etcd. Clients count on it at a stop, because they may know no other member.
    WHOLE,
    /// For transfers that etcd would not have made, which would otherwise keep abandoned leases alive.
    REMAINING
  }

  /// Chooses the next leader when this one cannot go on. Called on the raft loop; 0 means that no voter is in reach.
  public interface Successors {
    long forStop();
  }

  LeaderTransfers(RawNode node, MemberConfig config, Clock clock, Loop loop, LeadershipLog log) {
    this.node = node;
    this.config = config;
    this.clock = clock;
    this.loop = loop;
    this.log = log;
  }

  void start(Successors chooser) {
    successors = chooser;
  }

  /// Runs `done` once `target` leads, or `refused` if this member does not lead or the transfer takes too long. Any
  /// thread; answered on the raft loop.
  public void transferTo(long target, Ttls ttls, Runnable done, Consumer<EtcdException> refused) {
    loop.execute(
        () -> {
          if (!node.isLeader()) {
            refused.accept(EtcdException.of(EtcdError.NOT_LEADER));
            return;
          }
          long begun = clock.nanos();
          begin(target, ttls);
          Runnable finished =
              () -> {
                log.transferred(target, clock.nanos() - begun);
                done.run();
              };
          awaitLeader(target, begun + config.requestTimeoutNanos(), finished, refused);
        });
  }

  /// Begins a transfer. Raft gives it up after an election timeout, or later if syncs are slow.
  void begin(long target, Ttls ttls) {
    offeredTerm = ttls == Ttls.REMAINING ? node.term() : 0;
    log.transferring(target);
    node.transferLeader(target);
  }

  /// A stop has joined the running transfer, so the next leader gives each lease its whole TTL.
  void withdrawTtls() {
    offeredTerm = 0;
  }

  /// Whether this member has begun its last transfer in `term`, and with [Ttls#REMAINING]. Any thread.
  public boolean offersTtlsOf(long term) {
    return term != 0 && offeredTerm == term;
  }

  /// The leader asks this member to take over.
  void invited(Message.TimeoutNow message) {
    if (message.term() >= node.term()) {
      invitation = message;
    }
  }

  /// The leader of the term just before `term`, if it has asked this member to take over, or else 0. Any thread.
  public long predecessorIn(long term) {
    Message.TimeoutNow last = invitation;
    return last != null && last.term() == term - 1 ? last.from() : 0;
  }

  private void awaitLeader(long target, long deadlineNanos, Runnable done, Consumer<EtcdException> refused) {
    if (node.lead() == target) {
      done.run();
    } else if (clock.nanos() - deadlineNanos >= 0) {
      refused.accept(EtcdException.of(EtcdError.TIMEOUT_LEADER_TRANSFER));
    } else {
      loop.schedule(config.raft().tickNanos(), () -> awaitLeader(target, deadlineNanos, done, refused));
    }
  }

  /// Begins the transfer of a stalled leader. It passes on no TTLs, because this member may have missed renewals.
  public void resign(long target) {
    begin(target, Ttls.WHOLE);
  }

  /// For a stalled leader whose transfer has failed. The election that follows takes longer than a transfer.
  public void stepDown() {
    node.stepDown();
  }

  public boolean isTransferring() {
    return node.isTransferringLeadership();
  }

  long successorForStop() {
    return Objects.requireNonNull(successors).forStop();
  }
}
