package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.raft.Status;
import dev.kvorum.raft.tracker.Progress;
import dev.kvorum.state.membership.MembershipView;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Answers [Survey#STATUS] for a running member. Any thread.
///
/// @param members also those that a new member has not yet read of in its log
public record StatusService(MemberParts parts, Supplier<MembershipView> members, boolean runsOnCopy) {
  public void start() {
    parts.methods().answer(Survey.STATUS, this::answer);
  }

  private void answer(StatusQuery query, Reply<MemberStatus> reply) {
    Runnable plain = () -> reply.complete(status().build());
    if (query.getRecordOf() == 0 || !parts.raftLoop().status().leader()) {
      plain.run();
      return;
    }
    long term = parts.raftLoop().status().term();
    Consumer<Status> confirmed =
        raft -> {
          if (raft.term() == term && raft.lead() == raft.id()) {
            reply.complete(status().setRecord(recordOf(query.getRecordOf(), raft)).build());
          } else {
            plain.run();
          }
        };
    parts.raftLoop().readIndex().await(parts.loop(), () -> parts.raftLoop().status(confirmed), why -> plain.run());
  }

  private LeaderRecord recordOf(long id, Status raft) {
    Progress.View progress = raft.progress().get(id);
    return LeaderRecord.newBuilder()
        .setTerm(raft.term())
        .setMatchIndex(progress == null ? 0 : progress.match())
        .setIsRemoved(parts.state().membership().isRemoved(id))
        .build();
  }

  private MemberStatus.Builder status() {
    MemberStatus.Builder status =
        Statuses.of(parts.config(), MemberStatus.Phase.RUNNING)
            .setClusterId(parts.clusterId())
            .setMemberId(parts.memberId())
            .setIsDamaged(parts.damage().needsReplacement())
            .setIsCopy(runsOnCopy)
            .setIsLeader(parts.raftLoop().status().leader())
            .addAllMembers(members.get().members().stream().map(Statuses::listed).toList());
    try {
      return status.setRevision(parts.state().currentRevision()).setIsReady(parts.isReady().getAsBoolean());
    } catch (IllegalStateException stopped) {
      return status;
    }
  }
}
