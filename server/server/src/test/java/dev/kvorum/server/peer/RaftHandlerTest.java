package dev.kvorum.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Loops;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.World;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpStream;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import dev.kvorum.wal.MessageCodec;
import dev.kvorum.wal.SnapStore;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The peer port's responses to members and to other callers. Status, headers and body are etcd's.
class RaftHandlerTest {
  private static final long SELF = 0x1fe5fea60ea7a394L;
  private static final long PEER = 0x2bb1d0f680a7b5c5L;
  private static final long REMOVED = 0xdeadL;
  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(20);
  private static final String CLUSTER = "e1efa7880d34c317";
  private static final String PEER_URL = "http://127.0.0.1:" + Ports.reserve();

  private Path directory;

  private final World world = RealWorld.create(1);
  private final EventLoops loops = new EventLoops(2);
  private final MemoryBudget memory = new MemoryBudget(1 << 30);
  private final MemoryBudget ofPeers = memory.ofPeers();
  private final EtcdMetrics metrics = new EtcdMetrics();
  private final PeerClient client = new PeerClient(loops.next(), Dialling.PLAIN);
  private StubMember member;
  private HttpLinks links;
  private TestPort port;

  @BeforeEach
  void serve(@TempDir Path memberDirectory) throws Exception {
    directory = Files.createDirectory(memberDirectory.resolve("snap")); // digests are kept beside it
    member = new StubMember(SELF, directory);
    member.removed.add(REMOVED);
    port = new TestPort(loops);
    links =
        new HttpLinks(
            world,
            memory,
            loops,
            LinkSettings.of(List.of(port.url().text())),
            (to, urls, cluster, timeout) -> {
              throw new AssertionError("nobody asks");
            },
            metrics);
    links.start(member);
    port.serve(links.handler());
  }

  @AfterEach
  void end() throws Exception {
    links.stop();
    client.close();
    port.close();
    Await.until("all memory is given back", () -> ofPeers.usedBytes() == 0);
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private static Map<String, String> introduction() {
    return Map.of(
        "X-Server-From", "2bb1d0f680a7b5c5", "X-Server-Version", "3.7.4", "X-Min-Cluster-Version", "3.0.0",
        "X-Etcd-Cluster-ID", CLUSTER, "X-PeerURLs", PEER_URL);
  }

  private PeerAnswer ask(PeerRequest request) throws Exception {
    return client.ask(request, PATIENCE, 1 << 20).get(20, TimeUnit.SECONDS);
  }

  private PeerRequest post(String path, byte[] body) throws Exception {
    return PeerRequest.post(port.url(), path, "application/protobuf", body).with(introduction());
  }

  private static void expect(PeerAnswer answer, int status, String text) {
    assertThat(answer.text()).isEqualTo(text);
    assertThat(answer.status()).isEqualTo(status);
  }

  private static Message heartbeat(long to, long from) {
    return new Message.Heartbeat(to, from, 2, 6, Bytes.EMPTY);
  }

  // ---- Accepted senders

  @Test
  void whoeverIsNotOfThisClusterOrThisAgeIsTurnedAway() throws Exception {
    byte[] message = MessageCodec.encode(heartbeat(SELF, PEER));
    for (String path : List.of("/raft", "/raft/snapshot")) {
      PeerAnswer astray = ask(post(path, message).with("X-Etcd-Cluster-ID", "1"));
      expect(astray, 412, "cluster ID mismatch");
      assertThat(astray.headers().get("X-Etcd-Cluster-ID")).isEqualTo(CLUSTER);
      assertThat(astray.headers().get("Content-Type")).isEqualTo("text/plain; charset=utf-8");
      assertThat(astray.headers().get("X-Content-Type-Options")).isEqualTo("nosniff");
      expect(ask(post(path, message).with("X-Server-Version", "2.3.8")), 412, "incompatible version");
      expect(ask(post(path, message).with("X-Server-Version", "3.5.21")), 412, "incompatible version");
      expect(ask(post(path, message).with("X-Min-Cluster-Version", "3.8.0")), 412, "incompatible version");
      expect(ask(post(path, message).with("X-Server-Version", "new")), 412, "incompatible version");
      PeerAnswer unsaid = ask(PeerRequest.post(port.url(), path, "a/b", message)); // it does not introduce itself
      expect(unsaid, 412, "incompatible version");
      PeerAnswer got = ask(PeerRequest.get(port.url(), path).with(introduction()));
      expect(got, 405, "Method Not Allowed");
      assertThat(got.headers().get("Allow")).isEqualTo("POST");
    }
    assertThat(member.received).isEmpty();
  }

  @Test
  void aNewerMemberIsWelcome() throws Exception {
    byte[] message = MessageCodec.encode(heartbeat(SELF, PEER));
    assertThat(ask(post("/raft", message).with("X-Server-Version", "4.1.0")).status()).isEqualTo(204);
  }

  // ---- Posted messages

  @Test
  void aPostedMessageIsTaken() throws Exception {
    PeerAnswer answer = ask(post("/raft", MessageCodec.encode(heartbeat(SELF, PEER))));
    expect(answer, 204, "");
    assertThat(answer.headers().get("X-Etcd-Cluster-ID")).isEqualTo(CLUSTER);
    assertThat(member.received.poll(20, TimeUnit.SECONDS)).isEqualTo(heartbeat(SELF, PEER));
  }

  @Test
  void onlyTheRemovedAreToldThatTheyAre() throws Exception {
    PeerAnswer removed = ask(post("/raft", MessageCodec.encode(heartbeat(SELF, REMOVED))));
    expect(removed, 403, "{\"message\":\"cannot process message from removed member\"}");
    assertThat(removed.headers().get("Content-Type")).isEqualTo("application/json");
    // etcd says 403 here too, which stops members that only have a wrong address
    expect(
        ask(post("/raft", MessageCodec.encode(heartbeat(7, PEER)))),
        412,
        "{\"message\":\"cannot process message to mismatch member\"}");
    assertThat(member.received).isEmpty();
  }

  @Test
  void whoeverIsNotKnownYetIsAnsweredHoweverManyRemovedOnesHaveCalled() throws Exception {
    for (long removed = 100; removed < 120; removed++) {
      member.removed.add(removed);
      ask(post("/raft", MessageCodec.encode(heartbeat(SELF, removed))).with("X-Server-From", hex(removed)));
    }
    CountDownLatch answered = new CountDownLatch(1);
    try (TestPort stranger = new TestPort(loops)) {
      stranger.serve(
          exchange -> {
            exchange.answer(HttpAnswer.empty(204));
            answered.countDown();
          });
      ask(
          post("/raft", MessageCodec.encode(heartbeat(SELF, 7)))
              .with(Map.of("X-Server-From", hex(7), "X-PeerURLs", stranger.url().text())));
      links.send(heartbeat(7, SELF));
      assertThat(answered.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }

  @Test
  void whatIsNoMessageIsRefused() throws Exception {
    expect(ask(post("/raft", new byte[] {1, 2, 3})), 400, "error unmarshalling raft message");
    expect(ask(post("/raft", new byte[0])), 400, "error unmarshalling raft message");
    assertThat(member.received).isEmpty();
  }

  @Test
  void nonsenseIsCountedByTheMachineThatItComesFrom() throws Exception {
    for (String path : List.of("/raft", "/raft/snapshot")) {
      try (PeerClient another = new PeerClient(loops.next(), Dialling.PLAIN)) {
        another.ask(post(path, new byte[] {1, 2, 3}), PATIENCE, 1 << 20).get(20, TimeUnit.SECONDS);
      }
    }
    assertThat(metrics.peerReceivedFailures.labels("127.0.0.1").value()).isEqualTo(2);
  }

  @Test
  void entriesThatDoNotFollowEachOtherStayOut() throws Exception {
    Entry third = Entry.normal(2, 3, Bytes.EMPTY);
    Message gap = new Message.Append(SELF, PEER, 2, 1, 1, List.of(third), 0);
    assertThat(ask(post("/raft", MessageCodec.encode(gap))).status()).isEqualTo(204);
    Message whole = new Message.Append(SELF, PEER, 2, 1, 2, List.of(third), 0);
    assertThat(ask(post("/raft", MessageCodec.encode(whole))).status()).isEqualTo(204);
    assertThat(member.received.poll(20, TimeUnit.SECONDS)).isEqualTo(whole);
  }

  @Test
  void anEndlessMessageIsNotGathered() throws Exception {
    PeerRequest endless = PeerRequest.upload(port.url(), "/raft", "application/protobuf").with(introduction());
    PeerClient.Deadlines deadlines = new PeerClient.Deadlines(PATIENCE, PATIENCE, PATIENCE);
    PeerAnswer answer =
        client.ask(endless, deadlines, 1 << 20, RaftHandlerTest::writeForever).get(20, TimeUnit.SECONDS);
    expect(answer, 413, "raft message too large");
  }

  @Test
  void entriesGetInThoughClientsHaveFilledTheirBudget() throws Exception {
    memory.force(memory.limitBytes());
    Entry large = Entry.normal(2, 1, Bytes.wrap(new byte[1 << 20]));
    Message append = new Message.Append(SELF, PEER, 2, 0, 0, List.of(large), 0);
    assertThat(ask(post("/raft", MessageCodec.encode(append))).status()).isEqualTo(204);
  }

  @Test
  void votesAndHeartbeatsGetInThoughTheMemoryIsFullOfRequests() throws Exception {
    ofPeers.force(ofPeers.limitBytes());
    assertThat(ask(post("/raft", MessageCodec.encode(heartbeat(SELF, PEER)))).status()).isEqualTo(204);
    Entry large = Entry.normal(2, 1, Bytes.wrap(new byte[1 << 20]));
    Message append = new Message.Append(SELF, PEER, 2, 0, 0, List.of(large), 0);
    expect(ask(post("/raft", MessageCodec.encode(append))), 503, "no memory for this raft message");
    ofPeers.give(ofPeers.limitBytes());
    assertThat(ask(post("/raft", MessageCodec.encode(append))).status()).isEqualTo(204);
  }

  private static void writeForever(HttpStream body) {
    body.write(Unpooled.wrappedBuffer(new byte[1 << 16]));
    body.whenWritable(() -> writeForever(body));
  }

  // ---- Streams

  private PeerRequest stream(String path) throws Exception {
    return PeerRequest.get(port.url(), "/raft/stream/" + path)
        .with(introduction())
        .with("X-Raft-To", "1fe5fea60ea7a394");
  }

  @Test
  void streamsAreRefusedForTheReasonThatHolds() throws Exception {
    links.members(view(PEER));
    PeerAnswer removed = ask(stream("message/dead"));
    expect(removed, 410, "removed member");
    assertThat(removed.headers().get("X-Server-Version")).isEqualTo("3.7.5");
    expect(ask(stream("message/7")), 404, "error sender not found");
    expect(ask(stream("message/xyz")), 404, "invalid from");
    expect(ask(stream("msgappv2/2bb1d0f680a7b5c5")), 404, "invalid path");
    expect(ask(stream("message/2bb1d0f680a7b5c5").with("X-Raft-To", "7")), 412, "to field mismatch");
    expect(ask(stream("message/2bb1d0f680a7b5c5").with("X-Etcd-Cluster-ID", "7")), 412, "cluster ID mismatch");
  }

  /// The other one seems to live at this port, too.
  private MembershipView view(long other) throws Exception {
    List<String> urls = List.of(port.url().text());
    return new MembershipView(
        List.of(ClusterMember.voter(SELF, urls), ClusterMember.voter(other, urls)),
        List.of(),
        null,
        DowngradeInfo.NONE);
  }

  @Test
  void anAbandonedRequestGetsNoStream() throws Exception {
    links.members(view(PEER));
    try (TestPort paused = new TestPort(loops);
        Socket socket = new Socket(paused.address().getAddress(), paused.address().getPort())) {
      socket.setSoTimeout(20_000);
      say(socket, "GET /raft/stream/message/2bb1d0f680a7b5c5 HTTP/1.1", "X-Raft-To: 1fe5fea60ea7a394");
      socket.shutdownOutput();

      paused.serve(links.handler());

      assertThat(socket.getInputStream().readAllBytes()).isEmpty();
    }
  }

  @Test
  void aStreamBringsMessagesAndHeartbeats() throws Exception {
    links.members(view(PEER));
    try (Socket socket = new Socket(port.address().getAddress(), port.address().getPort())) {
      socket.setSoTimeout(20_000);
      say(socket, "GET /raft/stream/message/2bb1d0f680a7b5c5 HTTP/1.1", "X-Raft-To: 1fe5fea60ea7a394");
      InputStream in = socket.getInputStream();
      assertThat(head(in)).startsWith("HTTP/1.1 200 OK").containsIgnoringCase("transfer-encoding: chunked");
      byte[] linkHeartbeat = framed(new byte[] {8, 8});
      assertThat(chunk(in)).isEqualTo(linkHeartbeat); // 1.7 s later at most
      links.send(heartbeat(PEER, SELF));
      byte[] next = chunk(in);
      for (int i = 0; i < 10 && Arrays.equals(next, linkHeartbeat); i++) { // more may come on a slow machine
        next = chunk(in);
      }
      assertThat(next).isEqualTo(framed(MessageCodec.encode(heartbeat(PEER, SELF))));
    }
    assertThat(member.unreachable.poll(20, TimeUnit.SECONDS)).isEqualTo(PEER);
  }

  private static void say(Socket socket, String first, String... more) throws IOException {
    StringBuilder request = new StringBuilder(first).append("\r\nHost: a\r\n");
    introduction().forEach((name, value) -> request.append(name).append(": ").append(value).append("\r\n"));
    for (String line : more) {
      request.append(line).append("\r\n");
    }
    OutputStream out = socket.getOutputStream();
    out.write(request.append("\r\n").toString().getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }

  private static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (!head.toString().endsWith("\r\n\r\n")) {
      int next = in.read();
      assertThat(next).as("after %s", head).isNotNegative();
      head.append((char) next);
    }
    return head.toString();
  }

  private static byte[] chunk(InputStream in) throws IOException {
    StringBuilder length = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      length.append((char) next);
    }
    byte[] chunk = in.readNBytes(Integer.parseInt(length.toString().strip(), 16));
    new DataInputStream(in).readShort();
    return chunk;
  }

  private static byte[] framed(byte[] message) {
    return ByteBuffer.allocate(8 + message.length).putLong(message.length).put(message).array();
  }

  // ---- Databases

  private static byte[] snapshot(long from, byte[] database) {
    ConfState voters = new ConfState(List.of(SELF, PEER), List.of(), List.of(), List.of(), false);
    Snapshot snapshot = new Snapshot(Bytes.utf8("{}"), voters, 9, 2);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(framed(MessageCodec.encode(new Message.InstallSnapshot(SELF, from, 2, snapshot))));
    body.writeBytes(database);
    return body.toByteArray();
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Test
  void aDatabaseIsKeptBeforeItsMessageIsHeard() throws Exception {
    byte[] database = new byte[3_000_000];
    new Random(1).nextBytes(database);
    expect(ask(post("/raft/snapshot", snapshot(PEER, database))), 204, "");
    assertThat(member.received.poll(20, TimeUnit.SECONDS)).isInstanceOf(Message.InstallSnapshot.class);
    assertThat(files()).containsExactly("0000000000000009.snap.db");
    assertThat(Files.readAllBytes(directory.resolve("0000000000000009.snap.db"))).isEqualTo(database);
  }

  @Test
  void aDatabaseIsKeptOnlyIfItMatchesItsDigest(@TempDir Path sender) throws Exception {
    Path db = Files.createDirectory(sender.resolve("snap")).resolve("db"); // a backend also reads beside `snap`
    try (Backend backend =
            Backend.open(world.disk(), db, BoltOptions.defaults(), Failpoints.NONE, sender.resolve("sums"));
        BackendSnapshot sent = backend.openSnapshot()) {
      byte[] database = new byte[(int) sent.sizeBytes()];
      sent.read(ByteBuffer.wrap(database));
      byte[] damaged = database.clone();
      damaged[damaged.length - 1] ^= 1;
      Map<String, String> digest = Map.of(DatabaseReceipt.DIGEST_HEADER, Objects.requireNonNull(sent.digest()));

      PeerAnswer refusal = ask(post("/raft/snapshot", snapshot(PEER, damaged)).with(digest));
      assertThat(refusal.text()).contains("does not match the checksum of its sender");
      awaitNoFiles();
      assertThat(member.received).isEmpty();

      expect(ask(post("/raft/snapshot", snapshot(PEER, database)).with(digest)), 204, "");
    }
  }

  @Test
  void whatIsNoSnapshotIsRefused() throws Exception {
    expect(
        ask(post("/raft/snapshot", framed(MessageCodec.encode(heartbeat(SELF, PEER))))),
        400,
        "wrong raft message type");
    expect(
        ask(post("/raft/snapshot", ByteBuffer.allocate(8).putLong((64 << 20) + 1).array())),
        400,
        "failed to decode raft message (rafthttp: error limit exceeded)");
    expect(ask(post("/raft/snapshot", new byte[3])), 400, "failed to decode raft message (unexpected EOF)");
    expect(
        ask(post("/raft/snapshot", snapshot(REMOVED, new byte[10]))),
        403,
        "{\"message\":\"cannot process message from removed member\"}");
    expect(
        ask(post("/raft/snapshot", snapshot(PEER, new byte[0]))),
        500,
        "failed to save KV snapshot (no database behind the message)");
    awaitNoFiles();
    assertThat(member.received).isEmpty();
  }

  @Test
  void longMessagesOfSnapshotsShareTheMemoryForRequests() throws Exception {
    byte[] begun = ByteBuffer.allocate(8 + (1 << 20)).putLong(64 << 20).array();
    try (Socket socket = new Socket(port.address().getAddress(), port.address().getPort())) {
      say(socket, "POST /raft/snapshot HTTP/1.1", "Content-Length: 100000000");
      socket.getOutputStream().write(begun);
      Await.until("what has come is booked", () -> ofPeers.usedBytes() > 900_000);
    }
    Await.until("and given back", () -> ofPeers.usedBytes() == 0);

    ofPeers.force(ofPeers.limitBytes());
    expect(ask(post("/raft/snapshot", begun)), 503, "no memory for this raft message");
    expect(ask(post("/raft/snapshot", snapshot(PEER, new byte[1 << 20]))), 204, "");
    ofPeers.give(ofPeers.limitBytes());
  }

  @Test
  void nothingStaysOfADatabaseThatBreaksOff() throws Exception {
    try (Socket socket = new Socket(port.address().getAddress(), port.address().getPort())) {
      say(socket, "POST /raft/snapshot HTTP/1.1", "Content-Length: 10000000");
      socket.getOutputStream().write(snapshot(PEER, new byte[1_000_000]));
      awaitFiles(1);
    }
    awaitNoFiles();
    assertThat(member.received).isEmpty();
  }

  @Test
  void nothingStaysOfADatabaseForWhichThereIsNoRoom() throws Exception {
    SimDisk small = new SimDisk();
    small.capacityBytes(500_000);
    Path snap = Path.of("/snap");
    small.createDirectories(snap);
    member.snapshots = new SnapStore(small, snap);
    PeerAnswer answer = ask(post("/raft/snapshot", snapshot(PEER, new byte[1_000_000])));
    assertThat(answer.status()).isEqualTo(500);
    assertThat(answer.text()).startsWith("failed to save KV snapshot (").contains("No space left on device");
    awaitEarlierTasksOfWorkers(); // one deletes the file, and this disk is not thread-safe
    assertThat(small.list(snap)).isEmpty();
    assertThat(member.received).isEmpty();
  }

  /// Occupies all workers at the same time.
  private void awaitEarlierTasksOfWorkers() throws Exception {
    int workers = Loops.workerThreads(world.loops().parallelism());
    Phaser allArrived = new Phaser(workers);
    for (int i = 0; i < workers; i++) {
      world.loops().workers().execute(allArrived::arriveAndAwaitAdvance);
    }
    allArrived.awaitAdvanceInterruptibly(0, 20, TimeUnit.SECONDS);
  }

  private void awaitNoFiles() throws Exception {
    awaitFiles(0);
  }

  private void awaitFiles(int count) throws Exception {
    Await.until(count + " files", () -> files().size() == count);
  }

  // ---- Probing, and nonsense

  @Test
  void aProbeSaysWhatTimeItIs() throws Exception {
    PeerAnswer alive = ask(PeerRequest.get(port.url(), "/raft/probing"));
    assertThat(alive.status()).isEqualTo(200);
    assertThat(alive.text()).matches("\\{\"OK\":true,\"Now\":\"\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z\"}");
    expect(ask(PeerRequest.get(port.url(), "/raft/other")), 404, "404 page not found");
  }

  @Test
  void garbageCostsAConnectionAndNoMore() throws Exception {
    byte[] garbage = new byte[100_000];
    new Random(2).nextBytes(garbage);
    for (int i = 0; i < 20; i++) {
      try (Socket socket = new Socket(port.address().getAddress(), port.address().getPort())) {
        socket.getOutputStream().write(garbage, i * 1000, 5000);
      } catch (IOException closed) {
        continue; // so soon
      }
    }
    expect(ask(post("/raft", MessageCodec.encode(heartbeat(SELF, PEER)))), 204, "");
  }
}
