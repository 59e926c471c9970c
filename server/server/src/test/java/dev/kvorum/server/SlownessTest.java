package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.World;
import dev.kvorum.member.Member;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.peer.NoLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.testing.Await;
import io.grpc.ManagedChannel;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// The lines by which operators notice a slow disk or a slow request, with the fields that etcd gives them.
class SlownessTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir Path directory;

  private final Logger logger = (Logger) LoggerFactory.getLogger("dev.kvorum");
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  @BeforeEach
  void listen() {
    lines.start();
    logger.addAppender(lines);
  }

  @AfterEach
  void leave() {
    logger.detachAppender(lines);
    logger.setLevel(null);
  }

  private List<ILoggingEvent> lines(String message) {
    synchronized (lines) { // the same lock as the appender
      return lines.list.stream().filter(line -> line.getMessage().equals(message)).toList();
    }
  }

  private static Map<String, Object> fields(ILoggingEvent line) {
    return line.getKeyValuePairs().stream().collect(Collectors.toMap(pair -> pair.key, pair -> pair.value));
  }

  // ---- The disk ----

  /// The machine's disk, but that each sync of the log only moves the clock on: a real one may be slow by itself.
  private static <T> T slow(Class<T> type, T real, Runnable synced) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals("sync") && ((DiskFile) real).path().toString().endsWith(".wal")) {
                synced.run();
                return null;
              }
              Object result = call(real, method, arguments);
              return result instanceof DiskFile file ? slow(DiskFile.class, file, synced) : result;
            }));
  }

  private static Object call(Object real, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(real, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static void put(Member member) throws Exception {
    TestServer.put(member, Bytes.utf8("key"), Bytes.EMPTY);
  }

  /// A member whose disk syncs the log as slowly as `syncNanos` says.
  private Member start(AtomicLong syncNanos, BooleanSupplier now, String... flags) throws Exception {
    AtomicLong ahead = new AtomicLong();
    World real = RealWorld.create(2);
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return ahead.get(); // only syncs take time
          }

          @Override
          public long wallMillis() {
            return real.clock().wallMillis();
          }
        };
    CompletableFuture<Void> ready = new CompletableFuture<>();
    Runnable syncs = () -> ahead.addAndGet(now.getAsBoolean() ? syncNanos.get() : 0);
    Lifecycle lifecycle =
        new Lifecycle() {
          @Override
          public void ready() {
            ready.complete(null);
          }
        };
    World world = new World(clock, slow(Disk.class, real.disk(), syncs), real.loops(), real.random());
    MemberContext context = new MemberContext(world, new MemoryBudget(64 << 20), new NoLinks(), lifecycle);
    MemberConfig config =
        MemberSettings.of(TestServer.config(directory, flags))
            .withLog(log -> log.withWal(log.wal().withUnsafeNoSync(false)));
    Member member = Member.start(context, config, FirstStart.founding(config));
    ready.get(30, TimeUnit.SECONDS);
    return member;
  }

  @Test
  void aSyncOfMoreThanASecondIsTold() throws Exception {
    AtomicLong syncNanos = new AtomicLong();
    // A worker also syncs the file, when it writes zeros ahead of the log.
    Member member = start(syncNanos, () -> Thread.currentThread().getName().equals("log"));
    try {
      syncNanos.set(TimeUnit.MILLISECONDS.toNanos(500));
      put(member);
      assertThat(lines("slow fdatasync")).isEmpty();
      syncNanos.set(TimeUnit.MILLISECONDS.toNanos(1_001));
      put(member);
    } finally {
      syncNanos.set(0);
      member.stop(TimeUnit.SECONDS.toNanos(10));
    }
    ILoggingEvent line = lines("slow fdatasync").getFirst();
    assertThat(line.getLevel()).isEqualTo(Level.WARN);
    assertThat(fields(line)).containsOnlyKeys("took", "expected-duration");
    assertThat(fields(line)).containsEntry("expected-duration", Duration.ofSeconds(1));
    assertThat((Duration) fields(line).get("took")).isEqualTo(Duration.ofMillis(1_001));
  }

  @Test
  void soIsThatOfASnapshotsMark() throws Exception {
    AtomicLong syncNanos = new AtomicLong(TimeUnit.MILLISECONDS.toNanos(1_001));
    BooleanSupplier marks =
        () -> StackWalker.getInstance().walk(all -> all.anyMatch(call -> call.getMethodName().equals("saveSnapshot")));
    Member member = start(syncNanos, marks, "--snapshot-count=2");
    try {
      Await.until(
          "a snapshot is marked",
          () -> {
            put(member);
            return !lines("slow fdatasync").isEmpty();
          });
    } finally {
      syncNanos.set(0);
      member.stop(TimeUnit.SECONDS.toNanos(10));
    }
  }

  // ---- Requests ----

  private void ask(EtcdServer server) throws InterruptedException {
    ManagedChannel channel = TestServer.channel(server);
    try {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
      kv.put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build());
      kv.range(RangeRequest.newBuilder().setKey(KEY).build());
    } finally {
      channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
      server.stop(); // everything has been logged then
    }
  }

  @Test
  void slowRequestsAreTold() throws Exception {
    ask(TestServer.start(directory, "--warning-unary-request-duration=1ns", "--warning-apply-duration=1ns"));
    List<ILoggingEvent> stats = lines("request stats");
    assertThat(stats).hasSize(2).allMatch(line -> line.getLevel() == Level.WARN);
    assertThat(stats.getFirst().getKeyValuePairs())
        .extracting(pair -> pair.key)
        .containsExactly(
            "start time", "time spent", "remote", "response type", "request count", "request size", "response count",
            "response size", "request content");
    assertThat(fields(stats.getFirst()))
        .containsEntry("response type", "/etcdserverpb.KV/Put")
        .containsEntry("request count", 1L)
        .containsEntry("request size", 10L)
        .containsEntry("response count", 0L)
        .extractingByKey("request content")
        .hasToString("key:\"key\" value_size:3");
    assertThat(fields(stats.getFirst())).extractingByKey("remote").asString().matches("127\\.0\\.0\\.1:\\d+");
    assertThat(fields(stats.getFirst()))
        .extractingByKey("start time")
        .asString()
        .matches("[-0-9]+T[:0-9]+\\.\\d{6}(Z|[-+]\\d{4})");
    assertThat(fields(stats.getLast()))
        .containsEntry("response type", "/etcdserverpb.KV/Range")
        .containsEntry("response count", 1L)
        .extractingByKey("request content")
        .hasToString("key:\"key\"");

    List<ILoggingEvent> applied = lines("apply request took too long");
    assertThat(applied).allMatch(line -> line.getLevel() == Level.WARN);
    assertThat(applied)
        .extracting(line -> fields(line).get("prefix") + "" + fields(line).get("request"))
        .anyMatch(text -> text.matches("header:<ID:\\d+> put:<key:\"key\" value_size:3>"))
        .contains("read-only range key:\"key\"");
    ILoggingEvent range =
        applied.stream().filter(line -> "read-only range ".equals(fields(line).get("prefix"))).toList().getLast();
    assertThat(range.getKeyValuePairs())
        .extracting(pair -> pair.key)
        .containsExactly("took", "expected-duration", "prefix", "request", "response");
    assertThat(fields(range))
        .extractingByKey("response")
        .asString()
        .startsWith("range_response_count:1 size:");
  }

  @Test
  void othersAreNotButForDebugging() throws Exception {
    String patient = "--warning-unary-request-duration=1h";
    logger.setLevel(Level.INFO);
    ask(TestServer.start(directory, patient));
    assertThat(lines("request stats")).isEmpty();
    logger.setLevel(Level.DEBUG);
    ask(TestServer.start(directory, patient));
    assertThat(lines("request stats")).hasSize(2).allMatch(line -> line.getLevel() == Level.DEBUG);
  }
}
