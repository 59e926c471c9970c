package dev.kvorum.daemon.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.TestServer;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class IdlenessTest {
  private EtcdServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = TestServer.start(directory);
    channel = NettyChannelBuilder.forAddress(server.clientAddresses().getFirst()).usePlaintext().build();
  }

  @AfterEach
  void stop() throws Exception {
    channel.shutdownNow();
    server.stop();
  }

  private Idleness awaitIdleness() throws InterruptedException {
    Idleness idleness = new Idleness(server.node());
    assertThat(idleness.await(() -> true)).isTrue();
    assertThat(idleness.continues()).isTrue();
    return idleness;
  }

  @Test
  void aRequestEndsIt() throws Exception {
    Idleness idleness = awaitIdleness();
    LeaseGrpc.newBlockingStub(channel).leaseLeases(LeaseLeasesRequest.getDefaultInstance());
    assertThat(idleness.continues()).isFalse();
  }

  @Test
  void aMessageOnAnOpenStreamEndsIt() throws Exception {
    var renewals = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
    LeaseKeepAliveRequest ofNoLease = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    renewals.write(ofNoLease);
    renewals.read();
    Idleness idleness = awaitIdleness();
    renewals.write(ofNoLease);
    renewals.read();
    assertThat(idleness.continues()).isFalse();
  }

  @Test
  void aForwardedRenewalEndsIt() throws Exception {
    LeaseGrpc.newBlockingStub(channel).leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
    Idleness idleness = awaitIdleness();
    CompletableFuture<Long> ttlSeconds = new CompletableFuture<>();
    server.member().leases().renewForPeer(7, Reply.of(ttlSeconds::complete, ttlSeconds::completeExceptionally));
    assertThat(ttlSeconds.get()).isPositive();
    assertThat(idleness.continues()).isFalse();
  }
}
