package dev.kvorum.healing.succession;

import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.env.Clock;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Holds the Raft loop of a member whose cluster has been replaced, or may have been.
///
/// A member that was frozen can have been taken for lost. With `--cluster-commands`, it therefore asks the others after
/// a long pause, and acknowledges nothing until all have answered or one election timeout has passed.
final class Fence {
  /// In election timeouts. A survivor accepts a recovery only after more time than this without a leader.
  private static final int LONG_PAUSE = 2;

  private final MemberView local;
  private final StateQueries queries;
  private final Clock clock;
  private final boolean watchesPauses;
  private volatile boolean isReplaced;
  // Owned by the Raft loop.
  private long turnNanos;
  private long turnMillis;
  private long deadlineNanos;
  private AtomicInteger openQuestions = new AtomicInteger();

  Fence(MemberView local, StateQueries queries) {
    this.local = local;
    this.queries = queries;
    this.clock = local.world().clock();
    this.watchesPauses = local.config().healing().allowsCommands();
    this.turnNanos = clock.nanos();
    this.turnMillis = clock.wallMillis();
  }

  /// Call it after the member may have heard of a lineage. Any thread.
  void check() {
    if (queries.own().isReplaced(local.clusterId())) {
      isReplaced = true;
    }
  }

  /// On the Raft loop, which turns at least once in each heartbeat interval.
  boolean holds() {
    if (!watchesPauses) {
      return isReplaced;
    }
    long nowNanos = clock.nanos();
    long nowMillis = clock.wallMillis();
    // The monotonic clock stands still while a machine is suspended.
    long pauseNanos = Math.max(nowNanos - turnNanos, TimeUnit.MILLISECONDS.toNanos(nowMillis - turnMillis));
    turnNanos = nowNanos;
    turnMillis = nowMillis;
    if (pauseNanos >= LONG_PAUSE * local.electionNanos()) {
      deadlineNanos = nowNanos + local.electionNanos();
      askOthers();
    }
    return (openQuestions.get() > 0 && nowNanos - deadlineNanos < 0) || isReplaced;
  }

  private void askOthers() {
    List<List<String>> addresses =
        local.state().membership().members().stream()
            .filter(member -> member.id() != local.memberId())
            .map(ClusterMember::peerUrlsOrNone)
            .toList();
    AtomicInteger open = new AtomicInteger(addresses.size());
    openQuestions = open;
    // A connection that was open during the pause may be broken, so a failed question is asked once more.
    addresses.forEach(urls -> ask(urls, open, () -> ask(urls, open, open::decrementAndGet)));
  }

  private void ask(List<String> peerUrls, AtomicInteger open, Runnable failed) {
    Consumer<MemberState> answered =
        state -> {
          queries.own().hear(state.getLineage());
          check();
          open.decrementAndGet();
          queries.listener().wake();
        };
    queries.ask(peerUrls, queries.query(), Reply.of(answered, why -> failed.run()));
  }
}
