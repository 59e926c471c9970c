package dev.kvorum.inspect.times;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.PeerTimes;
import dev.kvorum.api.inspectpb.RevisionTime;
import dev.kvorum.api.inspectpb.TimesQuery;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Asks the other members for their clocks and spans, and answers their questions.
final class TimeExchange {
  private static final PeerMethod<TimesQuery, PeerTimes> TIMES =
      new PeerMethod<>("times", TimesQuery.parser(), PeerTimes.parser());

  /// So many spans fit into the 1 MiB of an answer.
  private static final int SPANS_MAX = 36_000;

  /// A slower answer does not show whether two clocks agree.
  private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(ClusterClock.TOLERANCE_MILLIS);

  private final MemberView local;
  private final ClusterClock clock;
  private final Supplier<SpanList> spans;

  /// @param machineOffsetMillis of the clock of the peer's machine, as [ClusterClock] defines an offset
  /// @param offsetMillis of the clock by which the peer dates revisions
  record Answer(PeerTimes times, long machineOffsetMillis, long offsetMillis) {}

  /// @param spans called on any thread
  TimeExchange(MemberView local, ClusterClock clock, Supplier<SpanList> spans) {
    this.local = local;
    this.clock = clock;
    this.spans = spans;
    local.answer(TIMES, this::answer);
  }

  /// @param fromRevision 0 to ask only for the clocks
  /// @param then gets the answers that have come in time, on the apply loop
  void ask(long fromRevision, Consumer<List<Answer>> then) {
    List<ClusterMember> peers =
        local.state().membership().others(local.memberId()).stream()
            .filter(member -> local.peers().of(member.id()).serves(TIMES))
            .toList();
    long askedNanos = local.world().clock().nanos();
    List<Answer> answers = new ArrayList<>();
    Survey.take(
        peers,
        local.asking(TIMES.question(TimesQuery.newBuilder().setFromRevision(fromRevision).build()), TIMEOUT_NANOS),
        local.loop(),
        answer -> {
          if (answer instanceof Survey.Given<PeerTimes> given
              && given.value().getMemberId() == given.member().id()
              && local.world().clock().nanos() - askedNanos <= TIMEOUT_NANOS) {
            PeerTimes times = given.value();
            answers.add(
                new Answer(times, clock.offsetOf(times.getMachineMillis()), clock.offsetOf(times.getNowMillis())));
          }
        },
        survey -> then.accept(answers));
  }

  private void answer(TimesQuery query, Reply<PeerTimes> reply) {
    try {
      local.world().loops().workers().execute(() -> reply.complete(describe(query.getFromRevision())));
    } catch (RejectedExecutionException busy) {
      reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
    }
  }

  private PeerTimes describe(long fromRevision) {
    PeerTimes.Builder times = PeerTimes.newBuilder().setMemberId(local.memberId());
    if (fromRevision > 0) {
      SpanList wanted = spans.get().from(fromRevision).thinnedTo(SPANS_MAX);
      for (int i = 0; i < wanted.size(); i++) {
        Span span = wanted.get(i);
        times.addTimes(
            RevisionTime.newBuilder()
                .setLastRevision(span.lastRevision())
                .setEarliestMillis(span.earliestMillis())
                .setLatestMillis(span.latestMillis()));
      }
    }
    return times.setMachineMillis(local.world().clock().wallMillis()).setNowMillis(clock.nowMillis()).build();
  }

  static SpanList spansOf(PeerTimes times) {
    SpanList spans = SpanList.EMPTY;
    for (RevisionTime time : times.getTimesList()) {
      if (time.getLastRevision() > spans.lastRevision()) {
        spans = spans.plus(new Span(time.getLastRevision(), time.getEarliestMillis(), time.getLatestMillis()));
      }
    }
    return spans;
  }
}
