package dev.kvorum.member.write;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.Waiter;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.WriteBacklog;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.write.Proposal.State;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.StepResult;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Moves each [Proposal] through its states. The proposals of one turn form a batch. Owned by the raft loop.
///
/// A proposal waits in one queue: while there is no leader, during a leader transfer, and until [LogAdmission] lets it
/// in. The proposals of other members can wait in [HeldProposals].
public final class WritePipeline implements RaftLoop.Writes {
  /// The payload of one batch. A follower forwards a batch as one message, and links drop oversized messages.
  private static final long BATCH_BYTES_MAX = 1_000_000;

  private final RawNode node;
  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final WriteBacklog backlog;
  private final Clock clock;
  private final Supplier<PeerView> peers;
  private final LogAdmission admission;
  private final PauseCheck pauseCheck;
  private final TimeoutCause timeoutCause;
  private final HeldProposals held;
  private final InterruptedProposals interrupted;
  private final Consumer<Proposal> addToBatch = this::addToBatch;

  /// By request ID. The thread that removes a proposal gives it its outcome.
  private final Map<Long, Proposal> unanswered = new ConcurrentHashMap<>();

  private final Queue<Proposal> ended = new ConcurrentLinkedQueue<>();
  private final List<Proposal> arrived = new ArrayList<>();
  private final List<Proposal> batch = new ArrayList<>();
  private final Set<Proposal> inRaft = new LinkedHashSet<>();
  private long batchBytes;

  /// The leader that has got the proposals in Raft, and its term.
  private long leader;

  private long term;

  public WritePipeline(
      MemberContext context, MemberConfig config, RawNode node, RaftLoop raftLoop, ReadIndex readIndex,
      Fairness fairness, AppliedState state, Supplier<PeerView> peers) {
    this.node = node;
    this.peers = peers;
    this.config = config;
    this.raftLoop = raftLoop;
    this.backlog = raftLoop.backlog();
    this.clock = fairness.clock();
    this.admission = new LogAdmission(config, raftLoop, context.memory(), fairness, state, this::hasMemory);
    this.pauseCheck = new PauseCheck(clock, raftLoop.loop(), readIndex, config.raft().electionNanos());
    this.timeoutCause = new TimeoutCause(config, node, context.links());
    this.held = new HeldProposals(raftLoop, config.requestTimeoutNanos(), this::isOpen, context.memory(), fairness);
    this.interrupted = new InterruptedProposals(node, config.raft().electionTicks());
  }

  // ---- Any thread ----

  /// For the other members: see [Contention#quietCost].
  public long quietCost() {
    return admission.quietCost();
  }

  void add(Proposal proposal) {
    unanswered.put(proposal.content.id(), proposal);
    raftLoop.loop().executeShort(() -> arrived.add(proposal));
    if (raftLoop.isStopping()) {
      proposal.refuse(EtcdException.of(EtcdError.STOPPED));
    }
  }

  /// Takes the proposal of an entry that is about to be applied, or returns null if none waits for it.
  public @Nullable Waiter take(long id) {
    return unanswered.remove(id);
  }

  /// See [dev.kvorum.member.apply.Waiters#unawaited]. Members revoke leases and compact without any client.
  public void unawaited(Request request, int bytes) {
    if (request instanceof Request.Op || request instanceof Request.LeaseGrant) {
      admission.appliedForOthers(bytes);
    }
  }

  boolean tryEnd(Proposal proposal) {
    boolean isFirst = unanswered.remove(proposal.content.id(), proposal);
    if (isFirst) {
      ended(proposal);
    }
    return isFirst;
  }

  /// The loop notices it in its next turn, which each applied entry causes.
  void ended(Proposal proposal) {
    ended.add(proposal);
  }

  public int unansweredCount() {
    return unanswered.size();
  }

  /// The member stops. The proposals in Raft may still take effect.
  public void refuseAll() {
    unanswered.values().forEach(proposal -> proposal.refuse(EtcdException.of(EtcdError.STOPPED)));
  }

  // ---- On the raft loop ----

  private boolean isOpen() {
    return !pauseCheck.holdsProposals() && node.takesProposals();
  }

  @Override
  public void propose() {
    removeEnded();
    if (leader != node.lead() || term != node.term()) {
      interruptAll();
    }
    boolean isOpen = isOpen();
    if (isOpen && held.holdsAny()) {
      admission.admit(addToBatch); // the older ones, or forwarded floods would take all the room that becomes free
      proposeBatch();
    }
    held.release();
    if (isOpen) {
      admission.admit(addToBatch);
    }
    for (int i = 0; i < arrived.size(); i++) {
      Proposal proposal = arrived.get(i);
      if (proposal.state == State.DONE) {
        continue; // it has timed out while this loop was stalled
      }
      if (admission.enterOrQueue(proposal, isOpen)) {
        addToBatch(proposal);
      }
    }
    arrived.clear();
    proposeBatch();
  }

  private void removeEnded() {
    long now = ended.isEmpty() ? 0 : clock.nanos();
    for (Proposal proposal = ended.poll(); proposal != null; proposal = ended.poll()) {
      admission.ended(proposal, now);
      inRaft.remove(proposal);
      proposal.moveTo(State.DONE);
    }
    admission.measure();
  }

  /// Frees the room of the proposals in Raft, because they may be lost.
  private void interruptAll() {
    inRaft.forEach(admission::leave);
    interrupted.leaderChanged(inRaft);
    inRaft.clear();
    if (node.lead() != 0 && node.lead() != leader) {
      timeoutCause.elected(clock.nanos());
    }
    leader = node.lead();
    term = node.term();
  }

  /// Large proposals let older held ones go first, which cannot be refused, only dropped.
  private boolean hasMemory(Proposal proposal) {
    int bytes = proposal.bytes();
    return backlog.admits(bytes, batchBytes)
        && (WriteBacklog.isSmall(bytes) || !held.holdsAnySince(proposal.begunNanos))
        && (node.isLeader() || backlog.mayForward(bytes, admission.sentBytes() + batchBytes));
  }

  private void addToBatch(Proposal proposal) {
    long leadership = proposal.content.leadership();
    ConfChange change = proposal.content.change();
    if (proposal.caller().hasEnded()) {
      refuse(proposal, EtcdException.of(EtcdError.CONTEXT_CANCELED));
    } else if (leadership != Proposal.ANY_TERM && !(node.isLeader() && node.term() == leadership)) {
      refuse(proposal, EtcdException.of(EtcdError.LEADER_CHANGED));
    } else if (change != null) {
      proposed(proposal, clock.nanos(), node.proposeConfChange(change));
    } else {
      if (batchBytes + proposal.bytes() > BATCH_BYTES_MAX) {
        proposeBatch();
      }
      batch.add(proposal);
      batchBytes += proposal.bytes();
    }
  }

  private void proposeBatch() {
    if (batch.isEmpty()) {
      return;
    }
    List<Bytes> data = new ArrayList<>(batch.size());
    for (int i = 0; i < batch.size(); i++) {
      data.add(batch.get(i).content.data());
    }
    long before = node.lastIndex();
    StepResult result = node.propose(data);
    backlog.count(before, batch.size(), batchBytes);
    long now = clock.nanos();
    for (int i = 0; i < batch.size(); i++) {
      proposed(batch.get(i), now, result);
    }
    batch.clear();
    batchBytes = 0;
  }

  private void proposed(Proposal proposal, long nowNanos, StepResult result) {
    if (!result.isOk()) {
      refuse(proposal, EtcdException.of(GrpcCode.UNKNOWN, result.text()));
      return;
    }
    proposal.moveTo(State.IN_RAFT);
    proposal.trace().enter(RequestTrace.Phase.COMMIT, nowNanos);
    proposal.leader = leader;
    proposal.proposedNanos = nowNanos;
    admission.sent(proposal);
    inRaft.add(proposal);
  }

  private void refuse(Proposal proposal, EtcdException why) {
    admission.leave(proposal);
    proposal.refuse(why);
  }

  @Override
  public void tick(long appliedTerm) {
    removeEnded();
    long now = clock.nanos();
    if (!node.isLeader() && node.applied() == node.committed()) {
      for (Proposal proposal : inRaft) {
        if (now - proposal.proposedNanos >= config.raft().electionNanos()) {
          admission.leave(proposal); // lost on the way to the leader
        }
      }
    }
    for (Proposal proposal : unanswered.values()) {
      if (now - proposal.begunNanos >= config.requestTimeoutNanos()) {
        timeOut(proposal);
      } else if (proposal.state == State.QUEUED) {
        admission.refuseIfOverload(proposal, now);
      }
    }
    admission.tick(peers.get());
    held.tick();
    interrupted.tick(appliedTerm);
  }

  /// As in etcd, a proposal that has not reached this loop, or has found no leader, gets another status.
  private void timeOut(Proposal proposal) {
    boolean isUnsent = proposal.state == State.NEW || proposal.state == State.QUEUED && node.lead() == 0;
    EtcdError why = isUnsent ? EtcdError.CONTEXT_DEADLINE_EXCEEDED : timeoutCause.since(proposal.begunNanos);
    refuse(proposal, EtcdException.of(why));
  }

  @Override
  public void receive(Message.Propose forwarded) {
    held.receive(forwarded);
  }

  @Override
  public boolean holdsForwarded() {
    return held.holdsAny();
  }

  @Override
  public void processEnded(long member) {
    interrupted.ended(member);
  }

  @Override
  public void close() {
    held.close();
  }
}
