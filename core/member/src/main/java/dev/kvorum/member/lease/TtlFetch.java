package dev.kvorum.member.lease;

import com.google.protobuf.BytesValue;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.lease.TtlPages.Page;
import dev.kvorum.member.lease.TtlPages.Query;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.state.lease.RemainingTtl;
import java.util.List;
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
  private final Consumer<List<RemainingTtl>> adopt;
  private final Runnable onEnd;
  private boolean isActive = true;

  /// @param onEnd runs after the last page or a failure, unless the fetch is cancelled
  TtlFetch(
      Clock clock, Loop loop, PeerLinks links, long predecessor, long timeoutNanos, Consumer<List<RemainingTtl>> adopt,
      Runnable onEnd) {
    this.clock = clock;
    this.loop = loop;
    this.links = links;
    this.predecessor = predecessor;
    this.deadlineNanos = clock.nanos() + timeoutNanos;
    this.adopt = adopt;
    this.onEnd = onEnd;
  }

  void ask(Query query) {
    long leftNanos = deadlineNanos - clock.nanos();
    if (leftNanos <= 0) {
      end();
      return;
    }
    Reply<BytesValue> reply = Reply.on(loop, answer -> answered(query, Page.decode(answer)), why -> end());
    links.ask(predecessor, TtlPages.METHOD.question(query.encode()), leftNanos, reply);
  }

  /// Answers that are still to come are ignored.
  void cancel() {
    isActive = false;
  }

  private void answered(Query query, Page page) {
    if (!isActive) {
      return;
    }
    adopt.accept(page.ttls());
    if (page.next() > query.offset()) {
      ask(new Query(query.term(), query.appliedIndex(), page.next()));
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
