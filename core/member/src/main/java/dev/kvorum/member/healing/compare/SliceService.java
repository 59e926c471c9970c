package dev.kvorum.member.healing.compare;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.api.healingpb.SliceQuery;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.keys.KvStore;
import dev.kvorum.state.keys.KvView;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers the queries of all members, this one included. Any thread. Workers read the records.
final class SliceService {
  static final PeerMethod<SliceQuery, SliceAnswer> METHOD =
      new PeerMethod<>("compare", SliceQuery.parser(), SliceAnswer.parser());

  private static final Logger LOG = LoggerFactory.getLogger(SliceService.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final MemberParts parts;

  SliceService(MemberParts parts) {
    this.parts = parts;
  }

  /// A restored member is ready only after its own check, so members that were restored by mistake form no majority.
  boolean takesPart() {
    return parts.isReady().getAsBoolean() && !parts.damage().isFound() && !parts.state().isRemoved();
  }

  void answer(SliceQuery query, Reply<SliceAnswer> reply) {
    if (query.getClusterId() != parts.clusterId() || query.getMemberId() != parts.memberId()) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "the query is for another member or cluster"));
    } else if (!takesPart()) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "this member is not ready, or is damaged"));
    } else {
      awaitPosition(query.getIndex(), position -> answerAt(position, query, reply));
    }
  }

  /// Runs `then` on the apply loop when `index` is applied, or after one election timeout at most.
  void awaitPosition(long index, Consumer<Position> then) {
    awaitPosition(index, FIRST_PAUSE_NANOS, then);
  }

  /// Polls, because a waiter in the apply loop would stay there for ever if the index never comes.
  private void awaitPosition(long index, long pauseNanos, Consumer<Position> then) {
    if (parts.applyLoop().appliedIndex() < index && 2 * pauseNanos <= parts.electionNanos()) {
      parts.loop().schedule(pauseNanos, () -> awaitPosition(index, 2 * pauseNanos, then));
    } else {
      parts.applyLoop().whenSettled((applied, term) -> then.accept(position()));
    }
  }

  /// Uses the index of the db, which is ahead of the loop's index after a start or a snapshot.
  private Position position() {
    KvStore keys = parts.machine().keys();
    long index = parts.machine().applier().appliedIndex();
    return new Position(index, keys.currentRevision(), Math.max(0, keys.compactRevision()));
  }

  private void answerAt(Position position, SliceQuery query, Reply<SliceAnswer> reply) {
    SliceAnswer answer =
        SliceAnswer.newBuilder()
            .setIndex(position.index())
            .setRevision(position.revision())
            .setCompactRevision(position.compactRevision())
            .build();
    if (parts.applyLoop().appliedIndex() < query.getIndex()) {
      reply.complete(answer);
      return;
    }
    try {
      parts.world().loops().workers().execute(() -> reply.complete(withSlice(answer, query)));
    } catch (RejectedExecutionException full) {
      reply.complete(answer);
    }
  }

  private SliceAnswer withSlice(SliceAnswer answer, SliceQuery query) {
    try (KvView view = parts.state().view()) {
      return answer.toBuilder().setSlice(SliceHasher.hash(view, query)).build();
    } catch (EtcdException | IllegalStateException compactedOrStopped) {
      return answer;
    } catch (CorruptionException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to read keys for a hash comparison");
      return answer;
    }
  }
}
