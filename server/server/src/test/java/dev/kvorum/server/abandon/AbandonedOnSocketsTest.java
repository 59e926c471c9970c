package dev.kvorum.server.abandon;

import static dev.kvorum.server.abandon.TwoMembers.await;

import dev.kvorum.member.request.Resource;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// gRPC, JSON over HTTP/1.1 and HTTP/2, and WebSockets.
class AbandonedOnSocketsTest extends AbandonedRequests {
  /// One connection has room for one such request.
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
    await("nothing is held back", () -> heldBack() == 0);
  }

  private long heldBack() {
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
  void aRequestThatFlowControlHoldsBackLeavesWithItsClient() throws Exception {
    byte[] grpc = ByteBuffer.allocate(100).put((byte) 0).putInt(LARGE_BYTES).array();
    byte[] json = RawClients.bytes("{\"value\":\"");
    try (RawClients clients = newClients()) {
      Socket socket = clients.connectHttp2();
      for (int stream : List.of(1, 3, 5)) {
        RawClients.headers(socket, stream, "POST", "/etcdserverpb.KV/Put", "content-type", "application/grpc");
        RawClients.frame(socket, Http2FrameTypes.DATA, 0, stream, grpc);
      }
      for (int stream : List.of(7, 9)) {
        RawClients.headers(socket, stream, "POST", "/v3/kv/put", "content-length", "" + LARGE_BYTES);
        RawClients.frame(socket, Http2FrameTypes.DATA, 0, stream, json);
      }
      await("all but the first are held back", () -> heldBack() == 4);
      RawClients.reset(socket, 3);
      RawClients.reset(socket, 7);
      await("the cancelled ones have left", () -> heldBack() == 2);
      for (int i = 0; i < 3; i++) {
        clients.connect("POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: " + LARGE_BYTES + "\r\n\r\n{");
      }
      await("each has been started", () -> cluster.server().node().calls().running().count() == 6);
    }
    awaitNothingLeft();
  }
}
