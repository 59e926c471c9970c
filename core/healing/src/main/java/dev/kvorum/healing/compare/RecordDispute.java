package dev.kvorum.healing.compare;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.Copy;
import dev.kvorum.api.healingpb.RecordAnswer;
import dev.kvorum.api.healingpb.RecordId;
import dev.kvorum.api.healingpb.RecordQuery;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.Revision;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which version of one record is right. Unlike a [Round], it also hears members that lag. Any thread.
final class RecordDispute {
  private static final PeerMethod<RecordQuery, RecordAnswer> METHOD =
      new PeerMethod<>("record", RecordQuery.parser(), RecordAnswer.parser());

  private final MemberView local;
  private final Copies copies;
  private final Consumer<Mismatch> report;
  private volatile boolean canBeDecided = true;

  /// The last record for which a majority had this member's version.
  private volatile @Nullable Revision won;

  /// @param report runs on the apply loop
  RecordDispute(MemberView local, Copies copies, Consumer<Mismatch> report) {
    this.local = local;
    this.copies = copies;
    this.report = report;
    local.answer(METHOD, this::answer); // before any peer can call, or this member would look like an older version
  }

  /// False if the last dispute has found a member that runs etcd or an older Kvorum.
  boolean canBeDecided() {
    return canBeDecided;
  }

  /// Has every member compare its version of the record with those of the others.
  void raise(Revision record) {
    poll(RevisionRange.encode(record), true);
  }

  private void poll(RecordId id, boolean isDisputed) {
    long timeoutNanos = local.config().requestTimeoutNanos();
    Survey.<RecordAnswer>take(
        asked(local.state().membership()),
        (member, reply) -> {
          RecordQuery.Builder query = RecordQuery.newBuilder().setClusterId(local.clusterId()).setId(id);
          query.setMemberId(member.id()).setIsDisputed(isDisputed && member.id() != local.memberId());
          local.ask(member.id(), METHOD.question(query.build()), timeoutNanos, reply);
        },
        local.loop(),
        survey -> {
          canBeDecided = !local.peers().anyLacks(METHOD);
          Mismatch mismatch = Mismatch.ofRecord(local.memberId(), local.state().membership(), survey.values());
          if (mismatch != null && mismatch.verdict() == Mismatch.Verdict.OTHER_MEMBER_DIFFERS) {
            won = RevisionRange.decode(id);
          }
          if (mismatch != null && !local.isDamaged()) {
            report.accept(mismatch);
          }
        });
  }

  /// A member that lags may not have read of itself or of the leader in its log yet.
  private List<ClusterMember> asked(MembershipView membership) {
    Stream<ClusterMember> unlisted =
        Stream.of(local.memberId(), local.raft().lead())
            .distinct()
            .filter(id -> id != 0 && membership.member(id) == null)
            .map(id -> ClusterMember.learner(id, List.of()));
    return Stream.concat(membership.members().stream(), unlisted).toList();
  }

  private void answer(RecordQuery query, Reply<RecordAnswer> reply) {
    if (query.getClusterId() != local.clusterId() || query.getMemberId() != local.memberId() || local.isDamaged()) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "the query is for another member, or this one is damaged"));
      return;
    }
    if (query.getIsDisputed() && local.config().healing().compareNanos() > 0) {
      poll(query.getId(), false);
    }
    try {
      local.world().loops().workers().execute(() -> reply.complete(read(RevisionRange.decode(query.getId()))));
    } catch (RejectedExecutionException full) {
      reply.complete(RecordAnswer.getDefaultInstance());
    }
  }

  private RecordAnswer read(Revision id) {
    RecordAnswer.Builder answer = RecordAnswer.newBuilder().setHasMajority(id.equals(won));
    answer.setAppliedIndex(local.appliedIndex());
    answer.addAllVoterIds(local.state().membership().voterIds());
    try (KvView view = local.state().view()) {
      RevisionRange range = new RevisionRange(id, new Revision(id.main(), id.sub() + 1));
      SliceHasher.hash(view, range, view.compactRevision(), true).getRecordsList().forEach(answer::setRecord);
    } catch (CorruptionException | IllegalStateException damagedOrStopped) {
      return answer.build();
    }
    Copy copy = copies.status();
    return (copy == null ? answer : answer.setCopy(copy)).build();
  }
}
