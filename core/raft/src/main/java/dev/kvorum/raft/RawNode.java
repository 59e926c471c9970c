package dev.kvorum.raft;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Invariant;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.raft.tracker.Progress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One member of a consensus group, as a pure state machine. It has no thread, clock, disk or network: whoever owns it
/// feeds it ticks, messages and proposals, and carries out what [#ready] says. All calls come from one loop.
///
/// ```
/// node.step(message); node.tick(); node.propose(data);
/// while (node.hasReady()) {
///   Ready ready = node.ready();
///   // save, send, apply: see Ready
///   node.advance();
/// }
/// ```
///
/// Sources: Raft paper, Raft thesis, and etcd raft 3.7 where those leave a choice.
public final class RawNode {
  private final Raft raft;
  private final boolean async;
  private SoftState previousSoftState;
  private HardState previousHardState;
  private final ArrayList<Message> stepsOnAdvance = new ArrayList<>();
  private boolean advancePending;

  /// A node that goes on from what `config.storage()` holds.
  ///
  /// @throws InvariantViolation when storage contradicts itself or the configuration
  public RawNode(RaftConfig config) {
    raft = new Raft(config);
    async = config.rules().asyncStorageWrites();
    previousSoftState = raft.softState();
    previousHardState = raft.hardState();
  }

  /// Founds a new cluster on empty storage with these members, in this order, which all founders must share.
  ///
  /// @throws IllegalStateException when storage is not empty
  /// @throws IllegalArgumentException without peers
  public void bootstrap(List<Peer> peers) {
    if (peers.isEmpty()) {
      throw new IllegalArgumentException("must provide at least one peer to Bootstrap");
    }
    if (raft.config.storage().lastIndex() != 0) {
      throw new IllegalStateException("can't bootstrap a nonempty Storage");
    }
    // Whatever the hard state is now, it has not been handed out.
    previousHardState = HardState.EMPTY;
    raft.becomeFollower(Founding.TERM, 0);
    List<Entry> entries = Founding.entries(peers);
    raft.log.append(entries);
    raft.log.commitTo(entries.size());
    // In force at once, so that campaigning need not wait for the application; applying them again changes nothing.
    for (Peer peer : peers) {
      raft.reconfiguration.apply(Founding.addition(peer));
    }
  }

  /// One unit of time passed.
  public void tick() {
    raft.tick(0);
  }

  /// Like [#tick()], but a candidate and its voters wait longer for the result, by the largest `graceTicks` of the
  /// election. A leader waits longer for its quorum, in whole election timeouts. A transfer gets twice as much, because
  /// its target must catch up and then campaign.
  public void tick(int graceTicks) {
    raft.tick(graceTicks);
  }

  /// Whether this node has voted, and waits for the result with a grace of [#tick(int)].
  public boolean awaitsSlowElection() {
    return raft.awaitsSlowElection();
  }

  /// Starts an election now.
  public void campaign() {
    raft.elections.onHup();
  }

  /// Ends a rehearsal ([Message.PreVote]) of this node, if it is at one: its user would have another win.
  public void giveWay() {
    if (raft.state() == RaftState.PRE_CANDIDATE) {
      raft.becomeFollower(raft.term(), 0);
    }
  }

  /// A leader becomes a follower without a leader, so the others elect one when they miss its heartbeats.
  public void stepDown() {
    if (raft.isLeader()) {
      raft.becomeFollower(raft.term(), 0);
    }
  }

  public StepResult propose(Bytes data) {
    return propose(List.of(data));
  }

  /// Proposes each as one normal entry, all or none, in one append message per follower.
  public StepResult propose(List<Bytes> data) {
    return raft.proposals.propose(data);
  }

  public StepResult proposeConfChange(ConfChange change) {
    return raft.proposals.onPropose(Reconfiguration.proposal(change));
  }

  /// Puts a committed conf change in force: call it for each conf change entry applied, even a refused one (with node
  /// id 0 then). Where application runs beside raft, name the entry's index instead ([#applyConfChange(long,
  /// ConfChange)]).
  ///
  /// @return the configuration now in force, for snapshots
  public ConfState applyConfChange(ConfChange change) {
    return raft.reconfiguration.apply(change);
  }

  /// As [#applyConfChange(ConfChange)], for entry `index`: nothing happens if a received snapshot that covers `index`
  /// has been taken in since the entry was handed out.
  public ConfState applyConfChange(long index, ConfChange change) {
    return raft.reconfiguration.apply(index, change);
  }

  /// Takes a message from another member or from this node's own storage threads.
  public StepResult step(Message message) {
    MessageType type = message.type();
    boolean fromStorage = message.from() == Message.APPEND_THREAD || message.from() == Message.APPLY_THREAD;
    if (!fromStorage) {
      if (type.isLocal()) {
        return StepResult.LOCAL_MESSAGE;
      }
      if (type.isResponse() && raft.tracker.find(message.from()) == null) {
        return StepResult.PEER_NOT_FOUND;
      }
    }
    return raft.step(message);
  }

  /// Asks for a linearizable read; the answer comes as a [ReadState] with the same context, or never (no leader, or a
  /// leader lost): ask again.
  public StepResult readIndex(Bytes context) {
    return raft.step(new Message.ReadIndex(0, 0, context));
  }

  /// Hands leadership to `transferee`, if it catches up within an election timeout.
  public StepResult transferLeader(long transferee) {
    return raft.step(new Message.TransferLeader(0, transferee, 0));
  }

  /// As a leader, this node commits no entry after `index`. `Long.MAX_VALUE` ends the limit. A follower still takes its
  /// leader's commit index.
  public void limitCommit(long index) {
    raft.replication.limitCommit(index);
  }

  public void useCompactedLog(CompactedLog compactedLog) {
    raft.replication.useCompactedLog(compactedLog);
  }

  /// The [CompactedLog] has read the entries for `id`, or has failed to.
  public void resumeSending(long id) {
    Progress member = raft.replication.progressOf(id);
    if (member != null) {
      raft.replication.sendMissing(id, member);
    }
  }

  /// Sending to `id` failed.
  public void reportUnreachable(long id) {
    raft.step(new Message.Unreachable(raft.id, id));
  }

  /// Sending a snapshot to `id` ended.
  public void reportSnapshot(long id, boolean failed) {
    raft.step(new Message.SnapshotStatus(raft.id, id, failed));
  }

  /// A follower forgets its leader without waiting for the election timeout, so that it may grant a pre-vote.
  public void forgetLeader() {
    raft.following.onForgetLeader();
  }

  public boolean hasReady() {
    return raft.hasOutput()
        || raft.log.unstable().hasNextEntries()
        || raft.log.hasNextCommitted(!async)
        || !raft.log.unstable().nextSnapshot().isEmpty()
        || !isPreviousSoftState()
        || hasNewHardState();
  }

  /// What must be done now. What it hands out is not handed out again.
  public Ready ready() {
    Invariant.check(!advancePending, "two accepted Ready structs without call to Advance");
    SoftState softState = isPreviousSoftState() ? null : raft.softState();
    HardState hardState = hasNewHardState() ? raft.hardState() : HardState.EMPTY;
    List<Entry> entries = raft.log.unstable().nextEntries();
    Snapshot snapshot = raft.log.unstable().nextSnapshot();
    List<Entry> committed = raft.log.nextCommitted(!async);
    boolean mustSync =
        !entries.isEmpty() || raft.term() != previousHardState.term() || raft.vote() != previousHardState.vote();

    ArrayList<Message> afterAppend = raft.messagesAfterAppend();
    boolean storageWork =
        !entries.isEmpty() || !hardState.isEmpty() || !snapshot.isEmpty() || !afterAppend.isEmpty();
    Message appended = appendResponse(snapshot);
    ArrayList<Message> messages = raft.messages();
    if (async) {
      if (storageWork) {
        messages.add(storageAppend(entries, hardState, snapshot, afterAppend, appended));
      }
      if (!committed.isEmpty()) {
        messages.add(storageApply(committed));
      }
    } else {
      advancePending = true;
      sortOut(afterAppend, messages, stepsOnAdvance);
      if (appended != null) {
        stepsOnAdvance.add(appended);
      }
      if (!committed.isEmpty()) {
        stepsOnAdvance.add(new Message.StorageApplyResponse(raft.id, Message.APPLY_THREAD, committed));
      }
    }
    Ready ready =
        new Ready(
            softState, hardState, raft.takeReadStates(), entries, snapshot, committed, messages, mustSync);
    messages.clear();
    afterAppend.clear();
    accept(ready);
    return ready;
  }

  /// The last Ready was carried out. Not with asynchronous storage writes.
  public void advance() {
    Invariant.check(!async, "Advance must not be called when using AsyncStorageWrites");
    advancePending = false;
    for (int i = 0; i < stepsOnAdvance.size(); i++) {
      raft.step(stepsOnAdvance.get(i));
    }
    stepsOnAdvance.clear();
  }

  public long id() {
    return raft.id;
  }

  public long term() {
    return raft.term();
  }

  /// Of a follower: how many ticks ago it heard from its leader.
  public int silentTicks() {
    return raft.electionElapsed();
  }

  /// The leader this node knows of, 0 when none.
  public long lead() {
    return raft.lead();
  }

  public RaftState state() {
    return raft.state();
  }

  public boolean isLeader() {
    return raft.isLeader();
  }

  public boolean isTransferringLeadership() {
    return raft.transfers.transferee() != 0;
  }

  /// Whether there is a leader, and this node is not handing its leadership over. Otherwise proposals are dropped.
  public boolean takesProposals() {
    return lead() != 0 && !isTransferringLeadership();
  }

  public SoftState softState() {
    return raft.softState();
  }

  public HardState hardState() {
    return raft.hardState();
  }

  /// The last index known to be committed.
  public long committed() {
    return raft.log.committed();
  }

  /// The last index reported applied.
  public long applied() {
    return raft.log.applied();
  }

  /// The last index of the log, saved or not.
  public long lastIndex() {
    return raft.log.lastIndex();
  }

  public LogContents log() {
    EntryLog log = raft.log;
    long start = log.firstIndex() - 1;
    return new LogContents(
        start, log.term(start), log.entriesFrom(start + 1, RaftConfig.UNLIMITED), log.committed(), term(), isLeader());
  }

  /// The configuration in force.
  public ConfState confState() {
    return ConfState.of(raft.tracker.configuration());
  }

  /// Allocates; for status pages and metrics, not for each request.
  public Status status() {
    return new Status(
        raft.id,
        raft.hardState(),
        raft.softState(),
        raft.log.applied(),
        raft.transfers.transferee(),
        raft.tracker.configuration(),
        raft.isLeader() ? Collections.unmodifiableSortedMap(raft.tracker.views()) : Collections.emptySortedMap());
  }

  private boolean isPreviousSoftState() {
    return previousSoftState.lead() == raft.lead() && previousSoftState.state() == raft.state();
  }

  private boolean hasNewHardState() {
    return previousHardState.commit() != raft.log.committed()
        || previousHardState.term() != raft.term()
        || previousHardState.vote() != raft.vote();
  }

  /// What storage answers once this Ready is saved; null when there is nothing whose saving matters to the log.
  ///
  /// It names the log's last entry even if an earlier Ready handed that out: this Ready's storage work is done after
  /// the earlier one's. The term is ours now, so that an answer that arrives in a later term is known to be old.
  private @Nullable Message appendResponse(Snapshot snapshot) {
    boolean hasEntries = raft.log.unstable().hasEntries();
    if (!hasEntries && snapshot.isEmpty()) {
      return null;
    }
    return new Message.StorageAppendResponse(
        raft.id,
        Message.APPEND_THREAD,
        raft.term(),
        hasEntries ? raft.log.lastTerm() : 0,
        hasEntries ? raft.log.lastIndex() : 0,
        snapshot);
  }

  private Message storageAppend(
      List<Entry> entries,
      HardState hardState,
      Snapshot snapshot,
      List<Message> afterAppend,
      @Nullable Message appended) {
    if (appended != null) {
      afterAppend.add(appended);
    }
    return new Message.StorageAppend(Message.APPEND_THREAD, raft.id, entries, hardState, snapshot, afterAppend);
  }

  private Message storageApply(List<Entry> committed) {
    return new Message.StorageApply(
        Message.APPLY_THREAD,
        raft.id,
        committed,
        List.of(new Message.StorageApplyResponse(raft.id, Message.APPLY_THREAD, committed)));
  }

  private void sortOut(List<Message> afterAppend, List<Message> toOthers, List<Message> toSelf) {
    for (int i = 0; i < afterAppend.size(); i++) {
      Message message = afterAppend.get(i);
      (message.to() == raft.id ? toSelf : toOthers).add(message);
    }
  }

  private void accept(Ready ready) {
    if (ready.softState() != null) {
      previousSoftState = ready.softState();
    }
    if (!ready.hardState().isEmpty()) {
      previousHardState = ready.hardState();
    }
    raft.log.unstable().acceptInProgress();
    List<Entry> committed = ready.committedEntries();
    if (!committed.isEmpty()) {
      raft.log.acceptApplying(
          committed.get(committed.size() - 1).index(), EntrySize.encoded(committed), !async);
    }
  }

  /// For judges: the term at `index` of the whole log, -1 where it is not known.
  long term(long index) {
    return raft.log.term(index);
  }

  /// For scripts: makes the current election timeout this many ticks.
  void forceElectionTimeout(int ticks) {
    raft.forceElectionTimeout(ticks);
  }
}
