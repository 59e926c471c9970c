package dev.kvorum.server.cluster;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.peer.PeerClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// Blocking requests to the members of a cluster that this member has not joined yet.
record PeerInquiry(PeerClient client) {
  /// @param timeoutNanos positive
  /// @throws IOException when there was no answer, or a refusal
  <A> A ask(GoUrl url, long timeoutNanos, PeerQuestion<A> question) throws IOException {
    CompletableFuture<A> said = new CompletableFuture<>();
    question.ask(
        new PeerHttpApi(client, List.of(url), 0, timeoutNanos), Reply.of(said::complete, said::completeExceptionally));
    try {
      return said.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause() instanceof EtcdException why ? why.text() : String.valueOf(e.getCause()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while other members were asked");
    }
  }
}
