package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.healing.health.HealthMonitor;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.call.Reply;
import dev.kvorum.raft.Status;
import dev.kvorum.raft.tracker.Progress;
import java.util.function.Consumer;

/// Answers [HealthMonitor#STATUS] for a running member. Any thread.
public record StatusService(MemberView local) {
  public void start() {
    local.answer(HealthMonitor.STATUS, this::answer);
  }

  private void answer(StatusQuery query, Reply<MemberStatus> reply) {
    Runnable plain = () -> reply.complete(status().build());
    if (query.getRecordOf() == 0 || !local.raft().leader()) {
      plain.run();
      return;
    }
    long term = local.raft().term();
    Consumer<Status> confirmed =
        raft -> {
          if (raft.term() == term && raft.lead() == raft.id()) {
            reply.complete(status().setRecord(recordOf(query.getRecordOf(), raft)).build());
          } else {
            plain.run();
          }
        };
    local.afterReadIndex(() -> local.raftDetails(confirmed), why -> plain.run());
  }

  private LeaderRecord recordOf(long id, Status raft) {
    Progress.View progress = raft.progress().get(id);
    return LeaderRecord.newBuilder()
        .setTerm(raft.term())
        .setMatchIndex(progress == null ? 0 : progress.match())
        .setIsRemoved(local.state().membership().isRemoved(id))
        .build();
  }

  private MemberStatus.Builder status() {
    MemberStatus.Builder status =
        Statuses.of(local.config(), MemberStatus.Phase.RUNNING)
            .setClusterId(local.clusterId())
            .setMemberId(local.memberId())
            .setIsDamaged(local.needsReplacement())
            .setIsCopy(local.startCheck() == Startup.Check.ALL_COPIES)
            .setIsLeader(local.raft().leader())
            .addAllMembers(local.knownMembers().members().stream().map(Statuses::listed).toList());
    try {
      return status.setRevision(local.state().currentRevision()).setIsReady(local.isReady());
    } catch (IllegalStateException stopped) {
      return status;
    }
  }
}
