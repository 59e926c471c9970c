package dev.kvorum.server.abandon;

import static dev.kvorum.server.abandon.TwoMembers.await;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Resource;
import java.net.Socket;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// gRPC, JSON over HTTP/1.1 and HTTP/2, and WebSockets.
class AbandonedOnSocketsTest extends AbandonedRequests {
  private static final int LARGE_BYTES = 1_500_000;

  private RawClients newClients() {
    return new RawClients(cluster.server().clientAddresses().getFirst());
  }

  @Override
  protected Transports open() {
    RawClients clients = newClients();
    return new Transports(
        Stream.concat(clients.grpc().stream(), clients.json().stream()).toList(),
        Stream.concat(Stream.of(clients.grpcWithDeadline()), clients.jsonWithDeadline().stream()).toList(), clients);
  }

  private void awaitNothingLeft() throws Exception {
    cluster.awaitLoad(TwoMembers.Load.NONE);
    await("nothing waits for memory", () -> waitingForMemory() == 0);
  }

  private long waitingForMemory() {
    return cluster.follower().fairness().delays().totals(Resource.MEMORY).waiting();
  }

  @Test
  void aHealthCheckLeavesItsQueueWithItsClient() throws Exception {
    cluster.leaderLoops.stall("raft");
    try (RawClients clients = newClients()) {
      Socket health = clients.connect("GET /health HTTP/1.1\r\nHost: a\r\n\r\n");
      Socket ready = clients.connect("GET /readyz HTTP/1.1\r\nHost: a\r\n\r\n" + RawClients.NEXT_REQUEST);
      Socket http2 = clients.connectHttp2();
      RawClients.headers(http2, 1, "GET", "/readyz");
      cluster.awaitLoad(new TwoMembers.Load(3, 0));
      health.close();
      ready.close();
      RawClients.reset(http2, 1);

      awaitNothingLeft();
    }
  }

  @Test
  void aRequestThatWaitsForMemoryLeavesWithItsClient() throws Exception {
    cluster.leaderLoops.stall("raft");
    MemoryBudget memory = cluster.follower().memory();
    long pressure = memory.limitBytes();
    memory.force(pressure);
    String json = "{\"key\":\"aw==\",\"value\":\"" + "A".repeat(LARGE_BYTES) + "\"}";
    String post = "POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: " + json.length() + "\r\n\r\n";
    try (RawClients clients = newClients()) {
      clients.connect(post + json);
      await("the first has its turn", () -> memory.usedBytes() >= pressure + 2L * LARGE_BYTES);
      Socket second = clients.connect(post + json);
      clients.connect(post + json);
      await("the others wait", () -> waitingForMemory() == 2);
      second.close();
      await("the cancelled one has left", () -> waitingForMemory() == 1);
    } finally {
      await("the last one has left", () -> waitingForMemory() == 0);
      memory.give(pressure);
    }
    cluster.leaderLoops.release();
    awaitNothingLeft();
  }
}
