package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.env.Disks;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Loops;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.NoLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeEnvironment;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchCallTest {
  private static final ByteString A = ByteString.copyFromUtf8("a");
  private static final ByteString B = ByteString.copyFromUtf8("b");

  private final MemoryBudget memory = new MemoryBudget(16 << 20);
  private final ScriptedCall call = new ScriptedCall();
  @AutoClose private Node node;
  private CallListener listener;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    Loops loops = new ThreadLoops(1);
    NodeEnvironment environment =
        new NodeEnvironment(
            RealWorld.create(Disks.ofThisMachine(), loops, Failpoints.NONE), memory, loops.workers(),
            new EtcdMetrics(), new NoLinks(), CallTracer.NONE, (_, _) -> {});
    MemberConfig member = MemberConfig.of("m", directory);
    node = Node.start(NodeSettings.of(member), environment, FirstStart.founding(member));
    node.whenReady().get(30, TimeUnit.SECONDS);
    call.method = "etcdserverpb.Watch/Watch";
    listener = node.calls().start(call);
  }

  private static void await(ScriptedCall of, String event) {
    Await.until(
        () -> event + " after " + of.events,
        Await.LONG,
        () -> {
          of.runTasks();
          return of.events.stream().anyMatch(seen -> seen.startsWith(event));
        });
  }

  private void write(String method, Message request) {
    ScriptedCall unary = new ScriptedCall();
    unary.method = "etcdserverpb.KV/" + method;
    CallListener served = node.calls().start(unary);
    served.onMessage(request.toByteArray());
    served.onHalfClose();
    await(unary, "close OK");
    served.onClosed();
  }

  private void create(long startRevision) {
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder().setKey(A).setRangeEnd(B).setPrevKv(true).setStartRevision(startRevision);
    listener.onMessage(WatchRequest.newBuilder().setCreateRequest(create).build().toByteArray());
  }

  /// @return the bytes taken
  private long takeTheMemoryOfWatchers() {
    long bytes = memory.plan().connectionBytesMax() / 16 * 15;
    memory.countConnection(bytes);
    assertThat(memory.hasRoomForConnection()).isTrue();
    return bytes;
  }

  @Test
  void aCreateRequestWaitsForMemory() {
    long bytes = takeTheMemoryOfWatchers();
    create(0);
    call.fireTimers();
    assertThat(call.hasTimers()).isTrue();
    memory.countConnection(-bytes);
    call.fireTimers();
    await(call, "message");
  }

  @Test
  void afterTheWaitTheStreamEndsWithAStatusThatClientsRetry() {
    takeTheMemoryOfWatchers();
    create(0);
    while (call.hasTimers()) {
      call.fireTimers();
    }
    await(call, "close");
    assertThat(call.events)
        .containsExactly("close UNAVAILABLE etcdserver: this member has no memory for another watcher");
  }

  @Test
  void onlyTheFirstWatchersOfAStreamUseTheReserve() {
    memory.countConnection(memory.plan().connectionBytesMax() / 8 * 7);
    for (int i = 0; i < 100; i++) {
      create(0);
    }
    assertThat(call.hasTimers()).isFalse();
    create(0);
    assertThat(call.hasTimers()).isTrue();
  }

  @Test
  void aClientThatLeavesEndsTheWait() {
    takeTheMemoryOfWatchers();
    create(0);
    listener.onClosed();
    assertThat(call.hasTimers()).isFalse();
  }

  /// @return the revision of the deletion
  private long deleteSixMegabytes() {
    for (int i = 0; i < 60; i++) {
      ByteString key = ByteString.copyFromUtf8("a" + i);
      write("Put", PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[100_000])).build());
    }
    write("DeleteRange", DeleteRangeRequest.newBuilder().setKey(A).setRangeEnd(B).build());
    return node.member().currentRevision();
  }

  private int sizes(String event) {
    return call.events.stream()
        .filter(seen -> seen.startsWith(event))
        .mapToInt(seen -> Integer.parseInt(seen.substring(event.length() + 1)))
        .sum();
  }

  @Test
  void aLargeRevisionIsOneMessageInChunks() {
    create(deleteSixMegabytes());
    await(call, "start");
    Await.until(
        "all chunks",
        () -> {
          call.runTasks();
          return sizes("chunk") >= sizes("start");
        });
    assertThat(sizes("chunk")).isEqualTo(sizes("start")).isGreaterThan(6_000_000);
    assertThat(call.events).filteredOn(seen -> seen.startsWith("start")).hasSize(1);
  }

  /// Lets the client take one message or chunk.
  private String readOne() {
    int before = call.events.size();
    call.readyUntilSend = true;
    call.ready = true;
    listener.onReady();
    Await.until(
        "a message or a chunk",
        () -> {
          call.runTasks();
          return call.events.size() > before;
        });
    return call.events.getLast();
  }

  @Test
  void theChunkOfASlowClientCountsAsItsConnectionAndIsSmallerWhenThatMemoryIsShort() {
    create(deleteSixMegabytes());
    assertThat(readOne()).startsWith("message");
    readOne(); // the first piece is a chunk and the fields before the events
    readOne();
    assertThat(readOne()).isEqualTo("chunk 16384");
    long withChunk = memory.connectionBytes();

    long others = memory.plan().connectionBytesMax() / 2;
    memory.countConnection(others);
    assertThat(readOne()).isEqualTo("chunk 1024");
    assertThat(memory.connectionBytes() - others).isEqualTo(withChunk - 16_384);
  }

  @Test
  void aClientThatDoesNotReadALargeRevisionLosesItsConnectionOnlyAfterACompaction() {
    call.ready = false;
    long deletion = deleteSixMegabytes();
    create(deletion);
    Await.until("the revision is queued", () -> node.member().watches().pendingEvents() > 0);
    call.runTasks();
    call.fireTimers();
    call.fireTimers();
    assertThat(call.events).isEmpty();

    write("Compact", CompactionRequest.newBuilder().setRevision(deletion).build());
    Await.until(
        "the end of the call",
        () -> {
          call.runTasks();
          call.fireTimers();
          return !call.events.isEmpty();
        });
    assertThat(call.events).containsExactly("close connection");
    assertThat(memory.actions(Protection.DISCONNECT)).isOne();
  }
}
