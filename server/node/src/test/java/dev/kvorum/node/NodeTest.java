package dev.kvorum.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Loop;
import dev.kvorum.env.Loops;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.node.call.CallTracer;
import dev.kvorum.node.log.Rotation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final ByteString VALUE = ByteString.copyFromUtf8("value");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).setValue(VALUE).build();

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Loops loops = new ThreadLoops(1);
  private final Loop caller = loops.loop("caller", 100, () -> {}, failures::add);
  private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();

  @AfterEach
  void stop() {
    caller.stop();
    assertThat(failures).isEmpty();
  }

  private Node start() throws Exception {
    Node node = InMemoryNode.start(loops, (what, cause) -> failures.add(cause));
    node.whenReady().get(30, TimeUnit.SECONDS);
    return node;
  }

  private byte[] call(Node node, String method, Message request) throws Exception {
    return LocalCall.unary(node.calls(), caller, method, request.toByteArray()).get(30, TimeUnit.SECONDS);
  }

  private RangeResponse range(Node node) throws Exception {
    return RangeResponse.parseFrom(call(node, "etcdserverpb.KV/Range", RangeRequest.newBuilder().setKey(KEY).build()));
  }

  /// The workers are left out: they belong to [#loops].
  private List<Thread> newThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !threadsBefore.contains(thread) && !thread.getName().startsWith("worker-"))
        .toList();
  }

  private void assertNoThreadIsLeft() throws InterruptedException {
    for (Thread thread : newThreads()) {
      assertThat(thread.join(Duration.ofSeconds(30))).as(thread.getName()).isTrue();
    }
  }

  @Test
  void aNodeInMemoryServesCallsAndLeavesNoThread() throws Exception {
    try (Node node = start()) {
      call(node, "etcdserverpb.KV/Put", PUT);
      assertThat(range(node).getKvsList()).singleElement().matches(found -> found.getValue().equals(VALUE));
      assertThat(newThreads()).isNotEmpty();
    }
    assertNoThreadIsLeft();
  }

  @Test
  void nodesShareNeitherKeysNorMetrics() throws Exception {
    try (Node written = start(); Node other = start()) {
      call(written, "etcdserverpb.KV/Put", PUT);
      assertThat(range(other).getCount()).isZero();
      assertThat(new String(written.metricsPage(), UTF_8)).contains("\netcd_debugging_mvcc_keys_total 1\n");
      assertThat(new String(other.metricsPage(), UTF_8)).contains("\netcd_debugging_mvcc_keys_total 0\n");
    }
  }

  private NodeEnvironment onMachineDisk() {
    return new NodeEnvironment(
        RealWorld.create(Disks.ofThisMachine(), loops, Failpoints.NONE), new MemoryBudget(1 << 20), loops.workers(),
        new EtcdMetrics(), PeerLinks.toNobody(), CallTracer.NONE, (what, cause) -> failures.add(cause));
  }

  @Test
  void withoutLockWaitADirectoryInUseIsAnErrorThatNamesIt(@TempDir Path directory) throws Exception {
    MemberConfig member = InMemoryNode.fitted(MemberConfig.of("m", directory));
    NodeSettings settings = NodeSettings.of(member).withoutLockWait();
    try (Node first = Node.start(settings, onMachineDisk(), FirstStart.founding(member))) {
      first.whenReady().get(30, TimeUnit.SECONDS);
      assertThatIOException()
          .isThrownBy(() -> Node.start(settings, onMachineDisk(), FirstStart.founding(member)))
          .withMessage("data directory " + directory + " is in use by another member or program");
      call(first, "etcdserverpb.KV/Put", PUT);
    }
    assertNoThreadIsLeft();
  }

  @Test
  void aDataDirectoryInMemoryIsNotCreatedOnTheMachine(@TempDir Path parent) throws Exception {
    Disk disk = InMemoryNode.newDisk();
    Path path = parent.resolve("data");
    DataDirectory.inspect(disk, path).makeWritable();
    disk.createDirectories(path.resolve("member"));
    DataDirectory found = DataDirectory.inspect(disk, path);
    found.makeWritable();
    assertThat(found.initialized()).isTrue();
    assertThat(path).doesNotExist();
  }

  @Test
  void aFailedStartLeavesNoThread(@TempDir Path directory) throws Exception {
    NodeSettings defaults = NodeSettings.of(MemberConfig.of("m", directory.resolve("data")));
    NodeSettings.Audit audit = new NodeSettings.Audit(directory.resolve("audit.log"), Rotation.DEFAULT);
    NodeSettings settings =
        new NodeSettings(defaults.member(), defaults.auth(), audit, defaults.calls(), false, true);
    assertThatIOException()
        .isThrownBy(
            () ->
                Node.start(
                    settings,
                    onMachineDisk(),
                    () -> {
                      throw new IOException("no cluster");
                    }))
        .withMessage("no cluster");
    assertThat(audit.file()).exists();
    assertNoThreadIsLeft();
  }
}
