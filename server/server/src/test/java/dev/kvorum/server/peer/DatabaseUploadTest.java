package dev.kvorum.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.testing.Await;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A database is sent to a member whose connections may be open and silent, as behind a relay after a crash.
class DatabaseUploadTest {
  private static final long SELF = 1;
  private static final long PEER = 2;
  private static final long DEADLINE_SECONDS = 20;
  private static final String OWN_URL = "http://127.0.0.1:1";

  private final EventLoops loops = new EventLoops(1);
  private final Set<SocketAddress> usedConnections = ConcurrentHashMap.newKeySet();
  private StubMember member;
  private StateMachine state;
  private HttpLinks links;
  private TestPort other;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    member = new StubMember(SELF, directory);
    state = StateMachine.open(Disks.ofThisMachine(), directory.resolve("db"), StateOptions.defaults());
    other = new TestPort(loops);
    long never = TimeUnit.HOURS.toNanos(1);
    links =
        new HttpLinks(
            RealWorld.create(1),
            new MemoryBudget(100 << 20),
            loops,
            new LinkSettings(List.of(OWN_URL), never, never, never, Dialling.PLAIN),
            (client, urls, cluster, timeout) -> new StubMember(PEER, directory),
            new EtcdMetrics());
    links.start(member);
    List<ClusterMember> members =
        List.of(ClusterMember.voter(SELF, List.of(OWN_URL)), ClusterMember.voter(PEER, List.of(other.url().text())));
    links.members(new MembershipView(members, List.of(), null, DowngradeInfo.NONE));
  }

  @AfterEach
  void end() throws IOException {
    links.stop();
    other.close();
    var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    state.close();
  }

  private SnapshotTransfer sendDatabase() {
    Snapshot snapshot = new Snapshot(Bytes.EMPTY, ConfState.of(List.of(SELF, PEER), List.of()), 1, 1);
    return links.sendSnapshot(new Message.InstallSnapshot(PEER, SELF, 1, snapshot), state.backend().openSnapshot());
  }

  private static void readBody(HttpExchange exchange, Runnable then) {
    exchange.read(
        new HttpExchange.BodyReader() {
          @Override
          public void piece(ByteBuf piece, Runnable next) {
            piece.release();
            next.run();
          }

          @Override
          public void ended() {
            then.run();
          }

          @Override
          public void broken(IOException why) {}
        });
  }

  /// Such a connection may lead to the process that has crashed.
  @Test
  void aDatabaseIsNotSentOverAConnectionThatWasIdle() throws Exception {
    other.serve(
        exchange -> {
          if (!exchange.query().isGet() && usedConnections.add(exchange.remote())) {
            readBody(exchange, () -> exchange.answer(HttpAnswer.empty(204)));
          }
        });
    links.send(new Message.Heartbeat(PEER, SELF, 1, 0, Bytes.EMPTY));
    Await.until("the heartbeat is answered", () -> links.activeSinceNanos(PEER) != PeerLinks.INACTIVE);

    sendDatabase();

    assertThat(member.snapshotsSent.poll(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aCanceledTransferClosesItsDatabaseAndIsNotReported() throws Exception {
    CountDownLatch received = new CountDownLatch(1);
    other.serve(
        exchange -> {
          if (!exchange.query().isGet()) {
            readBody(exchange, received::countDown);
          }
        });
    int readsBefore = state.backend().openReads();
    SnapshotTransfer transfer = sendDatabase();
    assertThat(received.await(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(transfer.sentBytes()).isPositive();

    transfer.cancel();

    Await.until("the database is closed", () -> state.backend().openReads() == readsBefore);
    assertThat(member.snapshotsSent).isEmpty();
  }
}
