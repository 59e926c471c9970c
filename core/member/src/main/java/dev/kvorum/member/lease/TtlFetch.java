package dev.kvorum.member.lease;

import dev.kvorum.api.placementpb.TtlPage;
import dev.kvorum.api.placementpb.TtlQuery;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.request.Reply;
import java.util.function.Consumer;

/// Fetches the [TtlOffer] of the leader before this member, page by page. Owned by the apply loop.
///
/// Each lease has its whole TTL until its page has come. So a fetch that fails, or a predecessor that runs etcd, only
/// lets leases live longer.
final class TtlFetch {
  private final Clock clock;
  private final Loop loop;
  private final PeerLinks links;
  private final long predecessor;
  private final long deadlineNanos;
  private final Consumer<TtlPage> adopt;
  private final Runnable onEnd;
  private boolean isActive = true;

  /// @param onEnd runs after the last page or a failure, unless the fetch is cancelled
  TtlFetch(
      Clock clock, Loop loop, PeerLinks links, long predecessor, long timeoutNanos, Consumer<TtlPage> adopt,
      Runnable onEnd) {
    this.clock = clock;
    this.loop = loop;
    this.links = links;
    this.predecessor = predecessor;
    this.deadlineNanos = clock.nanos() + timeoutNanos;
    this.adopt = adopt;
    this.onEnd = onEnd;
  }

  void ask(TtlQuery query) {
    long leftNanos = deadlineNanos - clock.nanos();
    if (leftNanos <= 0) {
      end();
      return;
    }
    Reply<TtlPage> reply = Reply.on(loop, page -> answered(query, page), why -> end());
    links.ask(predecessor, TtlOffer.METHOD.question(query), leftNanos, reply);
  }

  /// Answers that are still to come are ignored.
  void cancel() {
    isActive = false;
  }

  private void answered(TtlQuery query, TtlPage page) {
    if (!isActive) {
      return;
    }
    adopt.accept(page);
    if (page.getNextOffset() > query.getOffset()) {
      ask(query.toBuilder().setOffset(page.getNextOffset()).build());
    } else {
      end();
    }
  }

  private void end() {
    if (isActive) {
      isActive = false;
      onEnd.run();
    }
  }
}
