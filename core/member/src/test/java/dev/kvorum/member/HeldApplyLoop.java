package dev.kvorum.member;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.request.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Keeps a member's apply loop from its next task until it is closed.
final class HeldApplyLoop implements AutoCloseable {
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  HeldApplyLoop(Member member) throws Exception {
    CompletableFuture<Encoded> begun = new CompletableFuture<>();
    Consumer<Encoded> hold =
        answer -> {
          begun.complete(answer);
          closed.join();
        };
    // A range of keys is applied on the apply loop's own thread, so no other loop is held with it.
    Request.DeleteRange nothing = Request.DeleteRange.of(Bytes.utf8("x"), Bytes.utf8("y"));
    member.kv().deleteRange(nothing, Caller.LOCAL, Reply.of(hold, begun::completeExceptionally));
    begun.get(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    closed.complete(true);
  }
}
