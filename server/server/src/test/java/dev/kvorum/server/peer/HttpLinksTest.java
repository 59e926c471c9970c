package dev.kvorum.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpStream;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import dev.kvorum.wal.MessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How a member keeps its links to another, which does what the test likes.
class HttpLinksTest {
  private static final long SELF = 0x1fe5fea60ea7a394L;
  private static final long PEER = 0x2bb1d0f680a7b5c5L;
  private static final long DEADLINE_SECONDS = 20;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);

  @TempDir Path directory;

  private final EventLoops loops = new EventLoops(2);
  private final EtcdMetrics metrics = new EtcdMetrics();
  private final BlockingQueue<String> asked = new LinkedBlockingQueue<>();
  private StubMember member;
  private HttpLinks links;
  private TestPort other;

  @BeforeEach
  void start() throws Exception {
    member = new StubMember(SELF, directory);
    other = new TestPort(loops);
    start(
        new LinkSettings(
            List.of("http://127.0.0.1:1"), PATIENCE_NANOS, PATIENCE_NANOS, PATIENCE_NANOS, Dialling.PLAIN));
  }

  private void start(LinkSettings settings) {
    links =
        new HttpLinks(
            RealWorld.create(1),
            new MemoryBudget(100 << 20),
            loops,
            settings,
            (client, urls, cluster, timeout) -> new StubMember(PEER, directory),
            metrics);
    links.start(member);
  }

  @AfterEach
  void end() {
    links.stop();
    other.close();
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private void meet(String... urls) throws Exception {
    ClusterMember self = ClusterMember.voter(SELF, List.of("http://127.0.0.1:1"));
    List<ClusterMember> members = List.of(self, ClusterMember.voter(PEER, List.of(urls)));
    links.members(new MembershipView(members, List.of(), null, DowngradeInfo.NONE));
  }

  private void answer(int status, String text) {
    other.serve(
        exchange -> {
          asked.add(exchange.query().method() + " " + exchange.query().path());
          exchange.answer(HttpAnswer.error(status, text).with("X-Server-Version", "3.7.4"));
        });
  }

  private static Message heartbeat() {
    return new Message.Heartbeat(PEER, SELF, 2, 6, Bytes.EMPTY);
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(DEADLINE_SECONDS, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  private void awaitAsked(String what) throws InterruptedException {
    while (!next(asked).equals(what)) {
      Thread.onSpinWait();
    }
  }

  @Test
  void bothStreamsAreAskedForAgainAndAgain() throws Exception {
    answer(404, "error sender not found");
    meet(other.url().text());
    for (int i = 0; i < 3; i++) {
      awaitAsked("GET /raft/stream/msgapp/1fe5fea60ea7a394");
    }
    awaitAsked("GET /raft/stream/message/1fe5fea60ea7a394");
    assertThat(links.activeSinceNanos(PEER)).isEqualTo(PeerLinks.INACTIVE);
    assertThat(member.toldOfRemoval.getCount()).isEqualTo(1);
  }

  @Test
  void theNextUrlIsTriedWhenOneFails() throws Exception {
    answer(404, "error sender not found");
    try (TestPort gone = new TestPort(loops)) {
      String nobody = gone.url().text();
      gone.close();
      meet(nobody, other.url().text());
      awaitAsked("GET /raft/stream/message/1fe5fea60ea7a394");
    }
  }

  @Test
  void whoListensNowhereHasEnded() throws Exception {
    String url = other.url().text();
    other.close();
    meet(url);
    assertThat(next(member.ended)).isEqualTo(PEER);
  }

  @Test
  void whoListensElsewhereHasNotEnded() throws Exception {
    answer(404, "error sender not found");
    try (TestPort gone = new TestPort(loops)) {
      String nobody = gone.url().text();
      gone.close();
      meet(nobody, other.url().text());
      for (int i = 0; i < 3; i++) {
        awaitAsked("GET /raft/stream/message/1fe5fea60ea7a394");
      }
      assertThat(member.ended).isEmpty();
    }
  }

  @Test
  void aMemberThatWasRemovedIsToldSo() throws Exception {
    answer(410, "removed member");
    meet(other.url().text());
    assertThat(member.toldOfRemoval.await(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aMessageThatIsPostedToTheWrongMemberIsNoRemoval() throws Exception {
    answer(403, "{\"message\":\"cannot process message to mismatch member\"}");
    meet(other.url().text());
    links.send(heartbeat());
    awaitAsked("POST /raft");
    assertThat(next(member.unreachable)).isEqualTo(PEER);
    assertThat(member.toldOfRemoval.getCount()).isEqualTo(1);
  }

  /// Proxies say 403 as well, for reasons of their own.
  @Test
  void aRefusalThatDoesNotSpeakOfARemovalIsNone() throws Exception {
    answer(403, "RBAC: access denied");
    meet(other.url().text());
    for (int i = 0; i < 2; i++) { // the first is done with when the second is
      links.send(heartbeat());
      assertThat(next(member.unreachable)).isEqualTo(PEER);
    }
    assertThat(member.toldOfRemoval.getCount()).isEqualTo(1);
  }

  /// Else no member could be added for as long as the streams hold: one seems to be missing.
  @Test
  void whoeverIsHeardIsWithinReachThoughItHasRefusedAMessage() throws Exception {
    BlockingQueue<Runnable> heartbeats = new LinkedBlockingQueue<>();
    other.serve(
        exchange -> {
          if (!exchange.query().isGet()) {
            exchange.answer(HttpAnswer.error(503, "no memory for this raft message"));
            return;
          }
          HttpStream stream = exchange.begin(HttpAnswer.empty(200).with("X-Server-Version", "3.7.4"));
          if (exchange.query().path().contains("msgapp")) {
            heartbeats.add(
                () ->
                    exchange.query().home().execute(
                        () -> {
                          stream.write(Unpooled.wrappedBuffer(new byte[1]));
                          stream.flush();
                        }));
          }
        });
    meet(other.url().text());
    Runnable heartbeat = next(heartbeats);
    Await.until("the peer is active", () -> links.activeSinceNanos(PEER) != PeerLinks.INACTIVE);
    links.send(heartbeat());
    assertThat(next(member.unreachable)).isEqualTo(PEER);
    heartbeat.run();
    Await.until("the peer is active", () -> links.activeSinceNanos(PEER) != PeerLinks.INACTIVE);
    assertThat(heartbeats).as("streams asked for anew").isEmpty();
  }

  @Test
  void aStreamIsGivenUpThatAnnouncesMoreThanTheMemoryCouldHold() throws Exception {
    bothStreamsAreGivenUp("3.7.4", 100 << 20);
    assertThat(metrics.peerReceivedFailures.labels(Long.toHexString(PEER)).value()).isGreaterThanOrEqualTo(2);
  }

  @Test
  void nothingIsReadFromAMemberOf35() throws Exception {
    bothStreamsAreGivenUp("3.5.21", 10);
    assertThat(links.activeSinceNanos(PEER)).isEqualTo(PeerLinks.INACTIVE);
  }

  /// etcd 22638: the read timeout did not apply to streams, so a member waited on a connection whose peer was gone.
  @Test
  void aStreamThatStaysOpenAndSilentIsClosedAndAskedForAgain() throws Exception {
    BlockingQueue<String> closed = new LinkedBlockingQueue<>();
    other.serve(
        exchange -> {
          String path = exchange.query().path();
          if (path.startsWith("/raft/stream/message/")) {
            exchange.whenClosed(() -> closed.add(path));
            exchange.begin(HttpAnswer.empty(200).with("X-Server-Version", "3.7.5")).flush();
          } else {
            exchange.answer(HttpAnswer.notFound());
          }
        });
    links.stop();
    long never = TimeUnit.HOURS.toNanos(1);
    long readNanos = TimeUnit.MILLISECONDS.toNanos(200);
    start(new LinkSettings(List.of("http://127.0.0.1:1"), never, readNanos, never, Dialling.PLAIN));

    meet(other.url().text());

    assertThat(List.of(next(closed), next(closed))).containsOnly("/raft/stream/message/1fe5fea60ea7a394");
  }

  /// The other member begins a message on each, and no deadline ends them.
  private void bothStreamsAreGivenUp(String version, long messageBytes) throws Exception {
    Set<String> closed = ConcurrentHashMap.newKeySet();
    other.serve(
        exchange -> {
          String path = exchange.query().path();
          if (!path.startsWith("/raft/stream/")) {
            exchange.answer(HttpAnswer.notFound());
            return;
          }
          HttpStream stream = exchange.begin(HttpAnswer.empty(200).with("X-Server-Version", version));
          exchange.whenClosed(() -> closed.add(path));
          ByteBuf head = path.contains("msgapp") ? Unpooled.buffer().writeByte(2) : Unpooled.buffer();
          stream.write(head.writeLong(messageBytes));
          stream.flush();
        });
    links.stop();
    long never = TimeUnit.HOURS.toNanos(1);
    start(new LinkSettings(List.of("http://127.0.0.1:1"), never, never, never, Dialling.PLAIN));
    meet(other.url().text());
    Await.until("each stream is closed", () -> closed.size() == StreamKind.values().length);
  }

  @Test
  void messagesArePostedWhileThereIsNoStream() throws Exception {
    answer(204, "");
    meet(other.url().text());
    links.send(heartbeat());
    awaitAsked("POST /raft");
  }

  @Test
  void ofTheWaitingHeartbeatsOnlyTheLastIsPosted() throws Exception {
    assertOnlyTheLastIsPosted(heartbeat(), new Message.Heartbeat(PEER, SELF, 2, 6, Bytes.utf8("longer")));
  }

  @Test
  void ofTheWaitingRequestsForAVoteOnlyTheLastIsPosted() throws Exception {
    assertOnlyTheLastIsPosted(
        new Message.PreVote(PEER, SELF, 2, 1, 5, Bytes.EMPTY), new Message.PreVote(PEER, SELF, 200, 1, 5, Bytes.EMPTY));
  }

  @Test
  void ofTheWaitingVotesOnlyTheLastIsPosted() throws Exception {
    assertOnlyTheLastIsPosted(
        new Message.PreVoteResponse(PEER, SELF, 2, false), new Message.PreVoteResponse(PEER, SELF, 200, false));
  }

  /// @param last must have another length than `earlier`
  private void assertOnlyTheLastIsPosted(Message earlier, Message last) throws Exception {
    BlockingQueue<HttpExchange> posts = new LinkedBlockingQueue<>();
    other.serve(
        exchange -> {
          if (!exchange.query().isGet()) {
            posts.add(exchange);
          }
        });
    meet(other.url().text());
    List<HttpExchange> held = new ArrayList<>();
    for (int i = 0; i < Pipeline.REQUESTS_MAX; i++) {
      links.send(earlier);
      held.add(next(posts));
    }
    List.of(earlier, earlier, last).forEach(links::send);

    held.getFirst().answer(HttpAnswer.empty(204));

    assertThat(next(posts).query().headers().getInt("Content-Length")).isEqualTo(MessageCodec.encode(last).length);
  }

  /// A leader goes on at full speed beside a follower that has stopped.
  @Test
  void whatAMemberDoesNotTakeIsDroppedBeforeItFillsTheMemory() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      meet("http://127.0.0.1:" + silent.getLocalPort());
      sendUntilUnreachable(200); // posts
      other.serve(links.handler());
      try (Socket stream = new Socket(other.address().getAddress(), other.address().getPort())) {
        ask(stream);
        byte[] head = new byte[12];
        stream.getInputStream().readNBytes(head, 0, head.length);
        assertThat(new String(head, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 200");
        member.unreachable.clear();
        sendUntilUnreachable(200);
      }
    }
  }

  private static void ask(Socket stream) throws Exception {
    String request =
        """
        GET /raft/stream/msgapp/2bb1d0f680a7b5c5 HTTP/1.1
        Host: a
        X-Server-From: 2bb1d0f680a7b5c5
        X-Server-Version: 3.7.5
        X-Min-Cluster-Version: 3.0.0
        X-Etcd-Cluster-ID: e1efa7880d34c317
        X-Raft-To: 1fe5fea60ea7a394

        """;
    stream.getOutputStream().write(request.replace("\n", "\r\n").getBytes(StandardCharsets.US_ASCII));
  }

  private void sendUntilUnreachable(int megabytesMax) {
    for (int i = 0; member.unreachable.isEmpty(); i++) {
      assertThat(i).as("megabytes kept for somebody who takes none").isLessThan(megabytesMax);
      Entry large = Entry.normal(2, i + 1, Bytes.wrap(new byte[1 << 20]));
      links.send(new Message.Append(PEER, SELF, 2, i == 0 ? 0 : 2, i, List.of(large), 0));
    }
  }

  /// One that is flooded may stand still for many seconds, and each new attempt would flood it again.
  @Test
  void aDatabaseWaitsForTheDiskOfWhoReceivesIt() throws Exception {
    links.stop();
    long writeNanos = TimeUnit.MILLISECONDS.toNanos(100);
    start(new LinkSettings(List.of("http://127.0.0.1:1"), PATIENCE_NANOS, PATIENCE_NANOS, writeNanos, Dialling.PLAIN));
    other.serve(
        exchange -> {
          if (exchange.query().isGet()) {
            exchange.answer(HttpAnswer.notFound());
          } else {
            exchange.read(new StallingReader(exchange));
          }
        });
    meet(other.url().text());
    try (StateMachine state =
        StateMachine.open(Disks.ofThisMachine(), directory.resolve("db"), StateOptions.defaults())) {
      for (int i = 1; i <= 16; i++) { // more than sockets hold
        Request put = Request.Put.of(Bytes.utf8("k" + i), Bytes.wrap(new byte[1 << 20]));
        state.applier().apply(i, 1, RequestHeader.of(i), put);
      }
      state.keys().committed(state.backend().write(state.backend().take()));
      Snapshot snapshot = new Snapshot(Bytes.EMPTY, ConfState.of(List.of(SELF, PEER), List.of()), 16, 1);
      links.sendSnapshot(new Message.InstallSnapshot(PEER, SELF, 1, snapshot), state.backend().openSnapshot());
      assertThat(next(member.snapshotsSent)).isTrue();
    }
  }

  /// Takes the first piece of a body, and the next a second later.
  private final class StallingReader implements HttpExchange.BodyReader {
    private final HttpExchange exchange;
    private boolean stalled;

    StallingReader(HttpExchange exchange) {
      this.exchange = exchange;
    }

    @Override
    public void piece(ByteBuf piece, Runnable next) {
      piece.release();
      if (stalled) {
        next.run();
      } else {
        stalled = true;
        loops.schedule(() -> exchange.query().home().execute(next), 1, TimeUnit.SECONDS);
      }
    }

    @Override
    public void ended() {
      exchange.answer(HttpAnswer.empty(204));
    }

    @Override
    public void broken(IOException why) {}
  }

  @Test
  void afterTheEndNobodyIsAskedAndNothingIsHeard() throws Exception {
    BlockingQueue<HttpExchange> streams = new LinkedBlockingQueue<>();
    BlockingQueue<String> closed = new LinkedBlockingQueue<>();
    other.serve(
        exchange -> {
          exchange.begin(HttpAnswer.empty(200).with("X-Server-Version", "3.7.4"));
          exchange.whenClosed(() -> closed.add(exchange.query().path()));
          streams.add(exchange);
        });
    meet(other.url().text());
    next(streams);
    next(streams);
    links.stop();
    next(closed);
    next(closed);
    links.members(MembershipView.EMPTY);
    assertThat(streams.poll(300, TimeUnit.MILLISECONDS)).isNull(); // three times the pause before the next attempt
    assertThat(member.unreachable).isEmpty();
  }
}
