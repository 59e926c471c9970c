package dev.kvorum.healing.compare;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.api.healingpb.SliceQuery;
import dev.kvorum.api.healingpb.StateHash;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.apply.AppliedPosition;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KvView;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers the queries of all members, this one included. Any thread. Workers read the records.
final class SliceService {
  static final PeerMethod<SliceQuery, SliceAnswer> METHOD =
      new PeerMethod<>("compare", SliceQuery.parser(), SliceAnswer.parser());

  private static final Logger LOG = LoggerFactory.getLogger(SliceService.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final MemberView local;
  private final StateHashes states;
  private final Copies copies;

  SliceService(MemberView local, StateHashes states, Copies copies) {
    this.local = local;
    this.states = states;
    this.copies = copies;
  }

  /// A restored member is ready only after its own check, so members that were restored by mistake form no majority.
  boolean takesPart() {
    return local.isReady() && !local.isDamaged() && !local.state().isRemoved();
  }

  void answer(SliceQuery query, Reply<SliceAnswer> reply) {
    if (query.getClusterId() != local.clusterId() || query.getMemberId() != local.memberId()) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "the query is for another member or cluster"));
    } else if (!takesPart()) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "this member is not ready, or is damaged"));
    } else {
      awaitPosition(query.getIndex(), position -> answerAt(position, query, reply));
    }
  }

  /// Runs `then` on the apply loop when `index` is applied, or after one election timeout at most.
  void awaitPosition(long index, Consumer<AppliedPosition> then) {
    awaitPosition(index, FIRST_PAUSE_NANOS, then);
  }

  /// Polls, because a waiter in the apply loop would stay there for ever if the index never comes.
  private void awaitPosition(long index, long pauseNanos, Consumer<AppliedPosition> then) {
    if (local.appliedIndex() < index && 2 * pauseNanos <= local.electionNanos()) {
      local.loop().schedule(pauseNanos, () -> awaitPosition(index, 2 * pauseNanos, then));
    } else {
      local.whenSettled(() -> then.accept(local.position()));
    }
  }

  private void answerAt(AppliedPosition position, SliceQuery query, Reply<SliceAnswer> reply) {
    SliceAnswer answer =
        SliceAnswer.newBuilder()
            .setIndex(position.index())
            .setRevision(position.revision())
            .setCompactRevision(position.compactRevision())
            .build();
    if (local.appliedIndex() < query.getIndex()) {
      reply.complete(answer);
      return;
    }
    Supplier<StateHash> state = states.at(query.getIndex());
    try {
      local.world().loops().workers().execute(() -> reply.complete(withHashes(answer, query, state)));
    } catch (RejectedExecutionException full) {
      reply.complete(answer);
    }
  }

  private SliceAnswer withHashes(SliceAnswer answer, SliceQuery query, @Nullable Supplier<StateHash> state) {
    RevisionRange range = new RevisionRange(RevisionRange.decode(query.getFrom()), RevisionRange.decode(query.getTo()));
    try (KvView view = local.state().view()) {
      SliceAnswer.Builder whole = answer.toBuilder();
      whole.setSlice(SliceHasher.hash(view, range, query.getCompactRevision(), query.getListsRecords()));
      Optional.ofNullable(state).map(Supplier::get).ifPresent(whole::setState);
      Optional.ofNullable(copies.status()).ifPresent(whole::setCopy);
      return whole.build();
    } catch (EtcdException | IllegalStateException compactedOrStopped) {
      return answer;
    } catch (CorruptionException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to read keys for a hash comparison");
      return answer;
    }
  }
}
