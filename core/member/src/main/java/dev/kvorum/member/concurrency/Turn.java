package dev.kvorum.member.concurrency;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.concurrency.Queue.Place;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.watch.WatchHub;
import dev.kvorum.state.request.Request;
import java.util.function.Consumer;

/// Waits until a key is the oldest of its queue.
///
/// It watches only the preceding key, so that a release wakes one waiter. It also watches its own key, and fails at
/// once when the lease ends. etcd notices that only at the end of the wait. Runs on the caller's loop.
final class Turn {
  private static final long OWN = 1;

  private final InnerCalls calls;
  private final Turns turns;
  private final Caller caller;
  private final Place place;
  private final EtcdException lost;
  private final Consumer<ResponseHeader> come;
  private final Reply<?> reply;
  private final Changes changes;
  private long followed = OWN + 1;
  private boolean over;

  /// @param lost the error if the caller's key is deleted
  /// @param come called when the caller's key is the oldest
  /// @param reply gets the refusal. If the caller is refused or leaves, the key is deleted
  Turn(
      InnerCalls calls,
      WatchHub watches,
      Turns turns,
      Caller caller,
      Place place,
      EtcdException lost,
      Consumer<ResponseHeader> come,
      Reply<?> reply) {
    this.calls = calls;
    this.turns = turns;
    this.caller = caller;
    this.place = place;
    this.lost = lost;
    this.come = come;
    this.reply = reply;
    this.changes = new Changes(watches, caller, () -> true, this::told);
  }

  void await() {
    turns.add(this);
    caller.lifetime().whenEnded(() -> fail(EtcdException.of(EtcdError.CONTEXT_CANCELED)));
    own(
        answer -> {
          changes.follow(OWN, place.key(), Bytes.EMPTY, answer.getHeader().getRevision());
          look();
        });
  }

  /// Reads the caller's own key, which may have been deleted.
  private void own(Consumer<RangeResponse> then) {
    calls.range(
        Request.Range.of(place.key(), Bytes.EMPTY),
        caller,
        answer -> {
          if (answer.getKvsCount() == 0 || answer.getKvs(0).getCreateRevision() != place.revision()) {
            fail(lost);
          } else if (!over) {
            then.accept(answer);
          }
        },
        this::fail);
  }

  private void look() {
    calls.range(
        place.queue().before(place.revision()),
        caller,
        answer -> {
          if (over) {
            return;
          }
          if (answer.getKvsCount() == 0) {
            own(
                still -> {
                  end();
                  come.accept(still.getHeader());
                });
            return;
          }
          Bytes before = Bytes.wrap(answer.getKvs(0).getKey().toByteArray());
          changes.follow(followed, before, Bytes.EMPTY, answer.getHeader().getRevision());
        },
        this::fail);
  }

  private void told(WatchResponse response) {
    if (over || response.getWatchId() != OWN && response.getWatchId() != followed) {
      return;
    }
    boolean gone = response.getEventsList().stream().anyMatch(event -> event.getType() == Event.EventType.DELETE);
    if (response.getCanceled() && response.getCompactRevision() == 0) {
      fail(Changes.refusal(response));
    } else if (response.getWatchId() != OWN) {
      if (gone || response.getCanceled()) { // a compaction may have hidden the deletion
        changes.forget(followed);
        followed++;
        look();
      }
    } else if (gone) {
      fail(lost);
    }
  }

  private void fail(EtcdException why) {
    if (!over) {
      leave();
      reply.refuse(why);
    }
  }

  /// Ends the call once its key is deleted. A client that repeats the call at another member uses the same key, which a
  /// later deletion would take away. Any thread.
  void stop() {
    Runnable refuse = () -> reply.refuse(EtcdException.of(EtcdError.STOPPED));
    caller.home().execute(
        () -> {
          if (!over) {
            end();
            calls.txn(place.leaving(), caller.with(Lifetime.ENDLESS), done -> refuse.run(), why -> refuse.run());
          }
        });
  }

  private void leave() {
    end();
    calls.forget(place.leaving(), caller);
  }

  /// Stops waiting.
  private void end() {
    over = true;
    turns.remove(this);
    changes.close();
  }
}
