package dev.kvorum.member.maintenance;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.DefragmentResponse;
import dev.kvorum.api.etcdserverpb.DowngradeInfo;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.api.etcdserverpb.HashRequest;
import dev.kvorum.api.etcdserverpb.HashResponse;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderResponse;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.RaftStatus;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.placement.Placement;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.member.storage.BackendCommits;
import dev.kvorum.member.storage.BackendLoop;
import dev.kvorum.member.storage.DefragmentationJob;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.schema.Version;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The meaning of the Maintenance RPCs. Any thread; whatever reads the file as a whole is [BackendLoop]'s.
public final class MaintenanceService {
  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceService.class);

  private final MemberConfig config;
  private final AppliedState state;
  private final Supplier<@Nullable Version> storageVersion;
  private final ApplyLoop applyLoop;
  private final RaftLoop raftLoop;
  private final Placement placement;
  private final BackendLoop backendLoop;
  private final Proposals proposals;
  private final BackendCommits commits;
  private final DefragmentationJob defragmentation;
  private final Headers headers;
  private final KeyHasher hasher;
  private final Damage damage;
  private final Executor workers;
  private final Failpoints failpoints;
  private final Clock clock;
  private final Meters meters;

  public MaintenanceService(
      World world,
      MemberConfig config,
      AppliedState state,
      Supplier<@Nullable Version> storageVersion,
      ApplyLoop applyLoop,
      RaftLoop raftLoop,
      BackendLoop backendLoop,
      Proposals proposals,
      BackendCommits commits,
      DefragmentationJob defragmentation,
      Headers headers,
      KeyHasher hasher,
      Damage damage,
      Meters meters,
      Placement placement) {
    this.placement = placement;
    this.config = config;
    this.state = state;
    this.storageVersion = storageVersion;
    this.applyLoop = applyLoop;
    this.raftLoop = raftLoop;
    this.backendLoop = backendLoop;
    this.proposals = proposals;
    this.commits = commits;
    this.defragmentation = defragmentation;
    this.headers = headers;
    this.hasher = hasher;
    this.damage = damage;
    this.workers = world.loops().workers();
    this.failpoints = world.failpoints();
    this.clock = world.clock();
    this.meters = meters;
  }

  public void alarm(AlarmRequest request, Caller caller, Reply<Encoded> reply) {
    Request.Alarm alarm =
        new Request.Alarm(action(request.getActionValue()), request.getMemberID(), new AlarmType(request.getAlarmValue()));
    if (alarm.action() == Request.Alarm.Action.UNKNOWN) {
      // etcd dies of it; nothing is proposed, so no log holds what would kill another member
      reply.refuse(EtcdException.of(GrpcCode.INVALID_ARGUMENT, "etcdserver: unknown alarm action"));
      return;
    }
    proposals.propose(caller, alarm, outcome -> headers.answer(outcome, reply), reply);
  }

  private static Request.Alarm.Action action(int number) {
    Request.Alarm.Action[] actions = Request.Alarm.Action.values();
    return number >= 0 && number < actions.length ? actions[number] : Request.Alarm.Action.UNKNOWN;
  }

  public void status(StatusRequest request, Caller caller, Reply<Encoded> reply) {
    RaftStatus raft = raftLoop.status();
    BackendSize size = state.backendSize();
    var downgrade = state.membership().downgradeInfo();
    StatusResponse.Builder answer =
        StatusResponse.newBuilder()
            .setHeader(headers.at(state.currentRevision()))
            .setVersion(config.serverVersion())
            .setDbSize(size.bytes())
            .setDbSizeInUse(size.inUseBytes())
            .setLeader(raft.lead())
            .setRaftIndex(raft.committed())
            .setRaftAppliedIndex(applyLoop.appliedIndex())
            .setRaftTerm(raft.term())
            .setIsLearner(state.isLearner())
            .setDbSizeQuota(config.backend().quotaBytes())
            .setDowngradeInfo(
                DowngradeInfo.newBuilder()
                    .setEnabled(downgrade.enabled())
                    .setTargetVersion(downgrade.targetVersion()));
    Version storage = storageVersion.get();
    if (storage != null) {
      answer.setStorageVersion(storage.toString());
    }
    if (raft.lead() == 0) {
      answer.addErrors("etcdserver: no leader");
    }
    if (damage.isFound()) {
      answer.addErrors(Damage.refusal().text());
    }
    for (AlarmMember alarm : state.alarms()) {
      // protobuf's text form, which leaves out a zero
      String of = alarm.memberId() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.memberId()) + " ";
      answer.addErrors(of + "alarm:" + alarm.type());
    }
    reply.complete(Encoded.wrap(answer.build().toByteArray()));
  }

  public void moveLeader(MoveLeaderRequest request, Caller caller, Reply<Encoded> reply) {
    if (!raftLoop.status().leader()) {
      reply.refuse(EtcdException.of(EtcdError.NOT_LEADER));
      return;
    }
    var target = state.membership().member(request.getTargetID());
    failpoints.reach(Failpoint.AFTER_IS_MEMBER_EXIST);
    if (target == null || target.isLearner()) {
      reply.refuse(EtcdException.of(EtcdError.BAD_LEADER_TRANSFEREE));
      return;
    }
    placement.moveForOperator(
        target.id(),
        () -> reply.complete(Encoded.wrap(MoveLeaderResponse.getDefaultInstance().toByteArray())),
        reply::refuse);
  }

  public void defragment(DefragmentRequest request, Caller caller, Reply<Encoded> reply) {
    LOG.info("starting defragment");
    Runnable done =
        () -> {
          LOG.info("finished defragment");
          reply.complete(Encoded.wrap(DefragmentResponse.getDefaultInstance().toByteArray()));
        };
    applyLoop.runFor(caller, () -> defragmentation.run(new WaitingTask(caller, done, reply::refuse)), reply);
  }

  public void hash(HashRequest request, Caller caller, Reply<Encoded> reply) {
    long begun = clock.nanos();
    applyLoop.runFor(
        caller,
        () -> {
          long revision = state.currentRevision();
          Reply<Integer> hashed = Reply.asMessage(reply, hash -> hashResponse(hash, revision, begun));
          commits.openSnapshot(snapshot -> BackendHasher.start(snapshot, workers, hashed));
        },
        reply);
  }

  private HashResponse hashResponse(int hash, long revision, long begunNanos) {
    meters.backendHashed(clock.nanos() - begunNanos);
    return HashResponse.newBuilder().setHeader(headers.at(revision)).setHash(hash).build();
  }

  public void hashKv(HashKVRequest request, Caller caller, Reply<Encoded> reply) {
    hasher.hash(
        request.getRevision(),
        Reply.asMessage(
            reply,
            hash ->
                HashKVResponse.newBuilder()
                    .setHeader(headers.at(hash.currentRevision()))
                    .setHash(hash.hash())
                    .setCompactRevision(hash.compactRevision())
                    .setHashRevision(hash.hashRevision())
                    .build()));
  }

  public void snapshot(SnapshotRequest request, Caller caller, StreamReply<Encoded> reply) {
    if (!caller.lifetime().tryCharge(SnapshotStreamer.HELD_BYTES, true)) {
      reply.refuse(MemoryBudget.refusal());
      return;
    }
    commits.flush(
        () -> backendLoop.openSnapshot(file -> new SnapshotStreamer(file, workers, reply, clock, meters).start()));
  }
}
