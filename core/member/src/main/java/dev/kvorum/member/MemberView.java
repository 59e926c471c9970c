package dev.kvorum.member;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.apply.AppliedPosition;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftStatus;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.placement.PlacementStatus;
import dev.kvorum.member.quota.Quotas;
import dev.kvorum.member.request.BackgroundPace;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.LogContents;
import dev.kvorum.raft.Status;
import dev.kvorum.state.keys.KvStore;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// What an [Extension] may read of its member, and ask the other members. Any thread, unless a method says otherwise.
public final class MemberView {
  private final MemberContext context;
  private final MemberConfig config;
  private final Replica replica;
  private final PeerApi ownAnswers;
  private final StorageView storage;
  private final ClientView clients;

  MemberView(MemberContext context, MemberConfig config, Replica replica, PeerApi ownAnswers, Admission admission) {
    this.context = context;
    this.config = config;
    this.replica = replica;
    this.ownAnswers = ownAnswers;
    this.storage = new StorageView(replica);
    this.clients = new ClientView(replica, admission);
  }

  public World world() {
    return context.world();
  }

  public MemberConfig config() {
    return config;
  }

  public long electionNanos() {
    return config.raft().electionNanos();
  }

  public Meters meters() {
    return context.meters();
  }

  public MemoryBudget memory() {
    return context.memory();
  }

  public BackgroundPace backgroundPace() {
    return replica.fairness.background();
  }

  public HealingLog healingLog() {
    return replica.healingLog;
  }

  /// The apply loop, which owns the state of the extensions.
  public Loop loop() {
    return replica.applyLoop.loop();
  }

  // ---- This member ----

  public long clusterId() {
    return replica.headers.clusterId();
  }

  public long memberId() {
    return replica.headers.memberId();
  }

  public Startup.Check startCheck() {
    return replica.startCheck;
  }

  /// Whether the member has caught up since its start, and has not halted.
  public boolean isReady() {
    return replica.isReady() && !replica.hasHalted();
  }

  /// Whether the member runs as a read replica, and no leader that knows no read replicas has promoted it.
  public boolean isReadReplica() {
    return config.cluster().isReadReplica() && !replica.state.membership().isVoter(memberId());
  }

  public boolean isDamaged() {
    return replica.damage.isFound();
  }

  /// Whether the data is damaged, or its files were deleted.
  public boolean needsReplacement() {
    return replica.damage.needsReplacement();
  }

  public AppliedState state() {
    return replica.state;
  }

  public StorageView storage() {
    return storage;
  }

  public Quotas quotas() {
    return replica.quotas;
  }

  public ClientView clients() {
    return clients;
  }

  // ---- The log ----

  public RaftStatus raft() {
    return replica.raftLoop.status();
  }

  /// @param then runs on the raft loop. A leader's status has the progress of each member
  public void raftDetails(Consumer<Status> then) {
    replica.raftLoop.status(then);
  }

  /// @param then runs on the raft loop
  public void readLog(Consumer<LogContents> then) {
    replica.raftLoop.readLog(then);
  }

  public long appliedIndex() {
    return replica.applyLoop.appliedIndex();
  }

  /// On [#loop]. The index is that of the database, which is ahead of [#appliedIndex] after a start or a snapshot.
  public AppliedPosition position() {
    KvStore keys = replica.machine.keys();
    long index = replica.machine.applier().appliedIndex();
    return new AppliedPosition(index, keys.currentRevision(), Math.max(0, keys.compactRevision()));
  }

  /// On [#loop].
  public long leaseIdsHash() {
    return replica.machine.leases().idsHash();
  }

  /// Runs `then` on [#loop] between two entries, and not while a snapshot replaces the state.
  public void whenSettled(Runnable then) {
    replica.applyLoop.whenSettled((index, term) -> then.run());
  }

  /// Runs `then`, at once or on [#loop], when all entries that are committed now have been applied.
  ///
  /// @param failed runs on any thread
  public void afterReadIndex(Runnable then, Consumer<EtcdException> failed) {
    replica.readIndex.await(Caller.member(loop()), then, failed);
  }

  // ---- The other members ----

  /// The membership, with the members that a new member has not read of in its log yet.
  public MembershipView knownMembers() {
    return replica.roster.reachable();
  }

  public PeerView peers() {
    return replica.peers.view();
  }

  /// Asks `members` now. `then` runs on [#loop], when [#peers] has the answer or the failure of each.
  public void refreshPeers(List<ClusterMember> members, Runnable then) {
    replica.peers.refresh(members, () -> loop().execute(then));
  }

  /// Sets the status that the [dev.kvorum.member.peer.PeerMonitor]s of the other members get, with a report and the
  /// methods. The caller must also serve their questions.
  ///
  /// @param status called on any thread; must not block
  public void describeToMonitors(Supplier<MemberStatus.Builder> status) {
    replica.statusSource = status;
  }

  /// Answers the monitor of another member. Only after [#describeToMonitors].
  public void answerMonitor(Reply<MemberStatus> reply) {
    replica.answerMonitor(reply);
  }

  public PlacementStatus placement() {
    return replica.placement.status();
  }

  public boolean isConnectedTo(long id) {
    return context.links().activeSinceNanos(id) != PeerLinks.INACTIVE;
  }

  /// @param handler called on any thread; must not block
  public <Q extends MessageLite, A extends MessageLite> void answer(
      PeerMethod<Q, A> method, BiConsumer<Q, Reply<A>> handler) {
    replica.peerMethods.answer(method, handler);
  }

  /// Asks one member. If that is this member, there is no timeout.
  public <A> void ask(long id, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    if (id == memberId()) {
      question.ask(ownAnswers, reply);
    } else {
      context.links().ask(id, question, timeoutNanos, reply);
    }
  }

  /// The same with the request timeout. One of the two consumers runs, on [#loop].
  public <A> void ask(long id, PeerQuestion<A> question, Consumer<A> answered, Consumer<EtcdException> failed) {
    ask(id, question, config.requestTimeoutNanos(), Reply.on(loop(), answered, failed));
  }

  /// The call for a [Survey] in which all members get the same question.
  public <A> Survey.Call<A> asking(PeerQuestion<A> question, long timeoutNanos) {
    return (member, reply) -> ask(member.id(), question, timeoutNanos, reply);
  }
}
