package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.doctor.ClusterFacts;
import dev.kvorum.api.inspectpb.PeerFacts;
import dev.kvorum.env.Loop;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KeyRange;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Sums the history on a worker when space is short. All members hold the same history, so only the reporting member
/// sums it, and no answer to a peer waits for a worker.
record HistorySize(Inspection inspection) {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// @param then gets the bytes or [ClusterFacts#UNKNOWN], on `home`, which the caller must be on
  void measure(Collection<PeerFacts> members, Executor home, Consumer<Long> then) {
    if (inspection.local().state().alarms().isEmpty() && members.stream().noneMatch(HistorySize::isShortOfSpace)) {
      then.accept(ClusterFacts.UNKNOWN);
      return;
    }
    AtomicBoolean isAnswered = new AtomicBoolean();
    Executor first =
        answer -> {
          if (!isAnswered.getAndSet(true)) {
            home.execute(answer);
          }
        };
    Reply<Long> reply = Reply.on(first, then, why -> then.accept(ClusterFacts.UNKNOWN));
    Loop timers = inspection.local().loop();
    timers.execute(() -> timers.schedule(WAIT_NANOS, () -> reply.complete(ClusterFacts.UNKNOWN)));
    inspection.read(Caller.LOCAL, reply, view -> view.sums(KeyRange.all()).historyBytes());
  }

  private static boolean isShortOfSpace(PeerFacts facts) {
    return facts.getSecondsUntilQuota() > 0
        || (facts.getQuotaBytes() > 0 && facts.getInUseBytes() >= facts.getQuotaBytes() / 2);
  }
}
