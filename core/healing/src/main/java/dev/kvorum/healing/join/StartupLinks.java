package dev.kvorum.healing.join;

import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.request.Reply;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// How a member reaches the others by their addresses, above all before it has an identity. Thread-safe.
public interface StartupLinks {
  /// Answers [PeerApi#call] with `methods` until the member runs.
  void serve(PeerMethods methods);

  /// Like [PeerLinks#ask], by address. The reply comes exactly once, on any thread.
  <A> void ask(List<String> peerUrls, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply);

  /// How many connections to the peer port have been slow to pass its TLS handshake, or have failed it.
  long unfinishedHandshakes();

  /// Blocks until `done` is complete or the time is over.
  void await(CompletableFuture<?> done, long timeoutNanos) throws InterruptedIOException;

  /// Ends the open questions.
  default void close() {}

  default void pause(long nanos) throws InterruptedIOException {
    await(new CompletableFuture<>(), nanos);
  }
}
