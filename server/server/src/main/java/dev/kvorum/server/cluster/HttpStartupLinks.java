package dev.kvorum.server.cluster;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.peer.PeerClient;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// [StartupLinks] over the peer port.
public record HttpStartupLinks(PeerPort port, PeerClient client) implements StartupLinks {
  @Override
  public void serve(PeerMethods methods) {
    port.serveWhileStarting(methods);
  }

  @Override
  public <A> void ask(List<String> peerUrls, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    try {
      question.ask(new PeerHttpApi(client, GoUrl.parseList(String.join(",", peerUrls)), 0, timeoutNanos), reply);
    } catch (ValueException e) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public long unfinishedHandshakes() {
    return port.unfinishedHandshakes();
  }

  @Override
  public void await(CompletableFuture<?> done, long timeoutNanos) throws InterruptedIOException {
    CountDownLatch latch = new CountDownLatch(1);
    done.whenComplete((result, failure) -> latch.countDown());
    try {
      latch.await(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the other members");
    }
  }
}
