package dev.kvorum.healing.join;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.healing.log.OwnOutline;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Status;
import dev.kvorum.raft.tracker.Progress;
import java.util.function.Consumer;

/// Answers [PeerMonitor#STATUS] for a running member. Any thread.
public final class StatusService {
  private final MemberView local;
  private final OwnOutline outline;
  private final StartStatus start;

  /// The fields that never change.
  private final MemberStatus fixed;

  public StatusService(MemberView local, OwnOutline outline, StartStatus start) {
    this.local = local;
    this.outline = outline;
    this.start = start;
    this.fixed = Statuses.of(local.config(), MemberStatus.Phase.RUNNING).build();
  }

  public void start() {
    local.describeToMonitors(this::status);
    local.answer(PeerMonitor.STATUS, this::answer);
  }

  private void answer(StatusQuery query, Reply<MemberStatus> reply) {
    if (query.getWantsReport()) {
      local.answerMonitor(reply);
      return;
    }
    Consumer<MemberStatus.Builder> send = status -> addLog(query.getLogFor(), status, reply);
    Runnable plain = () -> send.accept(status());
    if (query.getRecordOf() == 0 || !local.raft().leader()) {
      plain.run();
      return;
    }
    long term = local.raft().term();
    Consumer<Status> confirmed =
        raft -> {
          if (raft.term() == term && raft.lead() == raft.id()) {
            send.accept(status().setRecord(recordOf(query.getRecordOf(), raft)));
          } else {
            plain.run();
          }
        };
    local.afterReadIndex(() -> local.raftDetails(confirmed), why -> plain.run());
  }

  private void addLog(long caller, MemberStatus.Builder status, Reply<MemberStatus> reply) {
    if (caller == 0) {
      reply.complete(status.build());
      return;
    }
    status.setCallerAppliedIndex(local.peers().of(caller).appliedIndexMax());
    local.raftDetails(
        raft ->
            outline.read(
                log -> {
                  long match = raft.term() == log.getTerm() ? matchIndex(caller, raft) : 0;
                  reply.complete(status.setLog(log.toBuilder().setCallerMatchIndex(match)).build());
                }));
  }

  private static long matchIndex(long id, Status raft) {
    Progress.View progress = raft.progress().get(id);
    return progress == null ? 0 : progress.match();
  }

  private LeaderRecord recordOf(long id, Status raft) {
    return LeaderRecord.newBuilder()
        .setTerm(raft.term())
        .setMatchIndex(matchIndex(id, raft))
        .setIsRemoved(local.state().membership().isRemoved(id))
        .build();
  }

  private MemberStatus.Builder status() {
    boolean isReadReplica = local.isReadReplica() && start.roles().isReplica();
    MemberStatus.Builder status =
        start.addTo(fixed.toBuilder())
            .setClusterId(local.clusterId())
            .setMemberId(local.memberId())
            .setIsDamaged(local.needsReplacement())
            .setIsCopy(local.startCheck() == Startup.Check.ALL_COPIES)
            .setIsReadReplica(isReadReplica)
            .setJoinsAutomatically(local.config().healing().autoJoin() && !isReadReplica)
            .setIsLeader(local.raft().leader())
            .setTerm(local.raft().term())
            .setAppliedIndex(local.appliedIndex())
            .addAllMembers(local.knownMembers().members().stream().map(Statuses::listed).toList());
    try {
      return status.setRevision(local.state().currentRevision()).setIsReady(local.isReady());
    } catch (EtcdException stopped) {
      return status;
    }
  }
}
