package dev.kvorum.member.write;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.member.apply.Waiter;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.WriteBacklog;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.FairGate;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.write.Proposal.State;
import dev.kvorum.member.write.ProposalWindow.Sample;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.StepResult;
import dev.kvorum.state.keys.KvView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Moves each [Proposal] through its states. The proposals of one turn form a batch. Owned by the raft loop.
///
/// A proposal waits at a [FairGate] while there is no leader, during a leader transfer, and while the [ProposalWindow]
/// or the [WriteBacklog] is full. On the leader, costly proposals and those of other members can wait once more, in
/// [HeldProposals].
public final class WritePipeline implements RaftLoop.Writes {
  /// The payload of one batch. A follower forwards a batch as one message, and links drop oversized messages.
  private static final long BATCH_BYTES_MAX = 1_000_000;

  private static final int BURSTS_PER_WINDOW = 4;

  private final RawNode node;
  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final WriteBacklog backlog;
  private final Clock clock;
  private final ProposalWindow window;
  private final PauseCheck pauseCheck;
  private final TimeoutCause timeoutCause;
  private final HeldProposals held;
  private final InterruptedProposals interrupted;
  private final FairGate<Proposal> ordinaryGate;

  /// Costly proposals enter one at a time, and outside the window, because they wait again on the leader.
  private final FairGate<Proposal> costlyGate;

  private final Predicate<Proposal> fitsBacklog = this::fitsBacklog;
  private final Consumer<Proposal> addToBatch = this::addToBatch;

  /// By request ID. The thread that removes a proposal gives it its outcome.
  private final Map<Long, Proposal> unanswered = new ConcurrentHashMap<>();

  private final Queue<Proposal> ended = new ConcurrentLinkedQueue<>();
  private final List<Proposal> arrived = new ArrayList<>();
  private final List<Proposal> batch = new ArrayList<>();
  private final Set<Proposal> inRaft = new LinkedHashSet<>();
  private long batchBytes;
  private int voters = 1;

  /// The leader that has got the proposals in Raft, and its term.
  private long leader;

  private long term;

  /// Since when the queue has moved without a pause, and when it last did.
  private long movingSinceNanos;

  private long movedNanos;

  public WritePipeline(
      MemberContext context, MemberConfig config, RawNode node, RaftLoop raftLoop, ReadIndex readIndex,
      Fairness fairness, Supplier<KvView> views) {
    this.node = node;
    this.config = config;
    this.raftLoop = raftLoop;
    this.backlog = raftLoop.backlog();
    this.clock = fairness.clock();
    this.window = new ProposalWindow(config.batches().windowCost(), clock.nanos());
    this.pauseCheck = new PauseCheck(clock, raftLoop.loop(), readIndex, config.raft().electionNanos());
    this.timeoutCause = new TimeoutCause(config, node, context.links());
    this.held = new HeldProposals(node, config, raftLoop, this::isOpen, context.memory(), fairness, views);
    this.interrupted = new InterruptedProposals(node, config.raft().electionTicks());
    LongSupplier capacity = fairness.isEnabled() ? window::size : () -> Long.MAX_VALUE;
    int waitingMax = config.batches().waitingRequests();
    long burstCost = config.batches().windowCost() / BURSTS_PER_WINDOW;
    this.ordinaryGate = new FairGate<>(fairness, raftLoop.shortTasks(), capacity, waitingMax, burstCost);
    this.costlyGate = new FairGate<>(fairness, raftLoop.shortTasks(), () -> 0, waitingMax, 0);
    this.movedNanos = clock.nanos();
    this.movingSinceNanos = movedNanos;
  }

  // ---- Any thread ----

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
    held.releaseForwarded();
    removeEnded();
    if (leader != node.lead() || term != node.term()) {
      interruptAll();
    }
    boolean isOpen = isOpen();
    if (isOpen) {
      ordinaryGate.admit(fitsBacklog, addToBatch);
      costlyGate.admit(fitsBacklog, addToBatch);
    }
    for (int i = 0; i < arrived.size(); i++) {
      Proposal proposal = arrived.get(i);
      if (proposal.state == State.DONE) {
        continue; // it has timed out while this loop was stalled
      }
      if (isOpen && fitsBacklog(proposal) && gateOf(proposal).tryEnter(proposal)) {
        addToBatch(proposal);
      } else {
        proposal.moveTo(State.QUEUED);
        gateOf(proposal).await(proposal);
      }
    }
    arrived.clear();
    if (ordinaryGate.isFull()) {
      window.full();
    }
    proposeBatch();
    held.releaseCostly();
  }

  private void removeEnded() {
    long now = ended.isEmpty() ? 0 : clock.nanos();
    for (Proposal proposal = ended.poll(); proposal != null; proposal = ended.poll()) {
      CommitTime committed = proposal.committed;
      if (proposal.isInside() && committed != null && !proposal.isCostly) {
        long passedCost = backlog.appliedCost() - proposal.appliedCostWhenSent;
        window.measure(
            new Sample(proposal.cost(), proposal.begunNanos, proposal.proposedNanos, committed, now, passedCost),
            voters);
      }
      if (committed != null) {
        movingSinceNanos = now - movedNanos < config.raft().electionNanos() ? movingSinceNanos : now;
        movedNanos = now;
      }
      gateOf(proposal).leave(proposal);
      inRaft.remove(proposal);
      proposal.moveTo(State.DONE);
    }
  }

  /// Frees the window, because the proposals in it may be lost.
  private void interruptAll() {
    inRaft.forEach(proposal -> gateOf(proposal).leave(proposal));
    interrupted.leaderChanged(inRaft);
    inRaft.clear();
    if (node.lead() != 0 && node.lead() != leader) {
      timeoutCause.elected(clock.nanos());
    }
    leader = node.lead();
    term = node.term();
  }

  private FairGate<Proposal> gateOf(Proposal proposal) {
    return proposal.isCostly ? costlyGate : ordinaryGate;
  }

  private boolean fitsBacklog(Proposal proposal) {
    return backlog.admitsOwn(proposal.bytes(), batchBytes);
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
    } else if (held.tryHold(proposal)) {
      proposed(proposal, clock.nanos(), StepResult.OK);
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
    proposal.appliedCostWhenSent = backlog.appliedCost();
    inRaft.add(proposal);
  }

  private void refuse(Proposal proposal, EtcdException why) {
    gateOf(proposal).leave(proposal);
    proposal.refuse(why);
  }

  @Override
  public void tick(int voterCount, long appliedTerm) {
    voters = voterCount;
    removeEnded();
    long now = clock.nanos();
    long electionNanos = config.raft().electionNanos();
    if (!node.isLeader() && node.applied() == node.committed()) {
      for (Proposal proposal : inRaft) {
        if (!proposal.isCostly && now - proposal.proposedNanos >= electionNanos) {
          ordinaryGate.leave(proposal); // lost on the way to the leader
        }
      }
    }
    boolean hasLongWait = false;
    for (Proposal proposal : unanswered.values()) {
      if (now - proposal.begunNanos >= config.requestTimeoutNanos()) {
        timeOut(proposal);
      } else if (proposal.state == State.QUEUED && isOverload(proposal, now)) {
        gateOf(proposal).refuseAsOverload(proposal);
      } else if (proposal.state == State.QUEUED && !proposal.isCostly) {
        hasLongWait |= now - proposal.begunNanos >= electionNanos;
      }
    }
    boolean awaitsLog = !inRaft.isEmpty() && (node.applied() == node.committed() || raftLoop.isAppending());
    window.tick(now, backlog.appliedCost(), awaitsLog, hasLongWait);
    held.tick();
    interrupted.tick(appliedTerm);
  }

  /// As in etcd, a proposal that has not reached this loop, or has found no leader, gets another status.
  private void timeOut(Proposal proposal) {
    boolean isUnsent = proposal.state == State.NEW || proposal.state == State.QUEUED && node.lead() == 0;
    EtcdError why = isUnsent ? EtcdError.CONTEXT_DEADLINE_EXCEEDED : timeoutCause.since(proposal.begunNanos);
    refuse(proposal, EtcdException.of(why));
  }

  /// Whether a proposal has waited so long behind others that it would not be applied in time. If such proposals
  /// entered the log, all would time out. A wait for a leader, a quorum or a disk is no overload.
  private boolean isOverload(Proposal proposal, long nowNanos) {
    long electionNanos = config.raft().electionNanos();
    long waitedNanos = Math.min(nowNanos - proposal.begunNanos, nowNanos - movingSinceNanos);
    return nowNanos - movedNanos < electionNanos && waitedNanos >= config.requestTimeoutNanos() - electionNanos;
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
