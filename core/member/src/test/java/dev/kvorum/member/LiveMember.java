package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.AlarmResponse;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantResponse;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.api.etcdserverpb.LeaseLeasesResponse;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.peer.NoLinks;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// A member under test, on a real directory, without sockets.
public final class LiveMember implements AutoCloseable {
  public static final long DEADLINE_SECONDS = 30;
  public static final long MEMORY_BYTES = 256L << 20;

  public final Member member;
  public final LinkedBlockingQueue<Throwable> halts = new LinkedBlockingQueue<>();
  /// How often it was told that it has had no leader for long.
  public final AtomicInteger leadersLost = new AtomicInteger();
  public final List<HealingEvent> healing = new CopyOnWriteArrayList<>();
  private final CountDownLatch ready = new CountDownLatch(1);
  private final ThreadPoolExecutor workers;

  /// Does not wait until the member serves.
  LiveMember(
      MemberConfig config, World world, MemoryBudget memory, PeerLinks links, FirstStart firstStart,
      Extension.Factory extensions)
      throws IOException {
    workers = (ThreadPoolExecutor) world.loops().workers();
    MemberContext context = new MemberContext(world, memory, links, new Events());
    member = Member.start(context, config, Startup.of(firstStart), extensions);
  }

  private final class Events implements Lifecycle {
    @Override
    public void ready() {
      ready.countDown();
    }

    @Override
    public void leaderLost() {
      leadersLost.incrementAndGet();
    }

    @Override
    public void healing(HealingEvent event) {
      healing.add(event);
    }

    @Override
    public void halted(String what, Throwable cause) {
      halts.add(cause);
      ready.countDown();
    }
  }

  /// Starts a cluster of one member, and waits until it serves.
  public static LiveMember start(MemberConfig config) throws Exception {
    return start(config, Extension.Factory.NONE);
  }

  public static LiveMember start(Path directory) throws Exception {
    return start(config(directory));
  }

  public static LiveMember start(MemberConfig config, Extension.Factory extensions) throws Exception {
    return start(withoutSyncs(config), RealWorld.create(2), new MemoryBudget(MEMORY_BYTES), extensions);
  }

  public static LiveMember start(MemberConfig config, MemoryBudget memory) throws Exception {
    return start(withoutSyncs(config), RealWorld.create(2), memory, Extension.Factory.NONE);
  }

  public static LiveMember start(MemberConfig config, Clock clock) throws Exception {
    World real = RealWorld.create(2);
    World world = new World(clock, real.disk(), real.loops(), real.random());
    return start(withoutSyncs(config), world, new MemoryBudget(MEMORY_BYTES), Extension.Factory.NONE);
  }

  public static LiveMember start(MemberConfig config, Failpoints failpoints) throws Exception {
    World world = RealWorld.create(Disks.ofThisMachine(), new ThreadLoops(2), failpoints);
    return start(config, world, new MemoryBudget(MEMORY_BYTES), Extension.Factory.NONE);
  }

  public static LiveMember start(MemberConfig config, Disk disk) throws Exception {
    return start(config, disk, new MemoryBudget(MEMORY_BYTES));
  }

  public static LiveMember start(MemberConfig config, Disk disk, MemoryBudget memory) throws Exception {
    return start(config, RealWorld.create(disk, new ThreadLoops(2), Failpoints.NONE), memory, Extension.Factory.NONE);
  }

  private static LiveMember start(MemberConfig config, World world, MemoryBudget memory, Extension.Factory extensions)
      throws Exception {
    return new LiveMember(config, world, memory, new NoLinks(), FirstStart.founding(config), extensions).whenReady();
  }

  /// Waits until the member serves, and stops it if it does not.
  LiveMember whenReady() throws Exception {
    boolean serves = ready.await(DEADLINE_SECONDS, TimeUnit.SECONDS) && halts.isEmpty();
    if (!serves) {
      close();
    }
    assertThat(serves).as("ready; halted by %s", halts).isTrue();
    return this;
  }

  /// A member syncs only in the long tier, or if its test brings a disk or failpoints. On a busy machine, a sync can
  /// take so long that a leader resigns.
  public static MemberConfig withoutSyncs(MemberConfig config) {
    return Tier.current() == Tier.LONG ? config : config.withLog(log -> log.withWal(log.wal().withUnsafeNoSync(true)));
  }

  /// The usual configuration with quick ticks.
  public static MemberConfig config(Path directory) {
    return MemberConfig.of("default", directory)
        .withRaft(raft -> raft.withTickNanos(TimeUnit.MILLISECONDS.toNanos(10)));
  }

  @Override
  public void close() throws IOException, InterruptedException {
    member.stop(TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS));
    // The database stays locked while a worker reads it, for example to hash the keys for a peer.
    Await.until("idle workers", () -> workers.getActiveCount() == 0);
  }

  /// Keeps all workers busy until the result is run.
  public Runnable occupyWorkers() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    for (int i = 0; i < workers.getMaximumPoolSize(); i++) {
      workers.execute(released::join);
    }
    return () -> released.complete(true);
  }

  // ---- Calls ----

  /// Makes a call, and hands out its answer to come.
  public static CompletableFuture<byte[]> call(Consumer<Reply<Encoded>> call) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    call.accept(Reply.of(encoded -> answer.complete(encoded.toByteArray()), answer::completeExceptionally));
    return answer;
  }

  /// @throws EtcdException when it is refused
  public static byte[] await(CompletableFuture<byte[]> answer) throws InterruptedException {
    try {
      return answer.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw (EtcdException) e.getCause();
    } catch (TimeoutException e) {
      throw new AssertionError("no answer in time", e);
    }
  }

  /// Makes a call, and waits for its answer.
  ///
  /// @throws EtcdException when it is refused
  public static byte[] ask(Consumer<Reply<Encoded>> call) throws InterruptedException {
    return await(call(call));
  }

  public CompletableFuture<byte[]> putSoon(String key, String value) {
    Request.Put put = Request.Put.of(Bytes.utf8(key), Bytes.utf8(value));
    return call(reply -> member.kv().put(put, Caller.LOCAL, reply));
  }

  /// @return the revision
  public long put(String key, String value) throws Exception {
    return PutResponse.parseFrom(await(putSoon(key, value))).getHeader().getRevision();
  }

  public long put(String key, String value, long lease) throws Exception {
    Request.Put put = new Request.Put(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false);
    return PutResponse.parseFrom(ask(reply -> member.kv().put(put, Caller.LOCAL, reply))).getHeader().getRevision();
  }

  public void delete(String key) throws Exception {
    Request.DeleteRange delete = Request.DeleteRange.of(Bytes.utf8(key), Bytes.EMPTY);
    ask(reply -> member.kv().deleteRange(delete, Caller.LOCAL, reply));
  }

  public void deleteAll() throws Exception {
    Bytes zero = Bytes.wrap(new byte[1]);
    ask(reply -> member.kv().deleteRange(Request.DeleteRange.of(zero, zero), Caller.LOCAL, reply));
  }

  public RangeResponse all() throws Exception {
    return all(0);
  }

  /// Every key, at `revision`.
  public RangeResponse all(long revision) throws Exception {
    Bytes zero = Bytes.wrap(new byte[1]);
    return RangeResponse.parseFrom(
        ask(reply -> member.kv().range(Request.Range.at(zero, zero, revision), Caller.LOCAL, reply)));
  }

  public void compact(long revision, boolean physical) throws Exception {
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build();
    ask(reply -> member.kv().compact(request, Caller.LOCAL, reply));
  }

  public LeaseGrantResponse grant(long id, long ttl) throws Exception {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
    return LeaseGrantResponse.parseFrom(ask(reply -> member.leases().grant(request, Caller.LOCAL, reply)));
  }

  public LeaseLeasesResponse leases() throws Exception {
    LeaseLeasesRequest request = LeaseLeasesRequest.getDefaultInstance();
    return LeaseLeasesResponse.parseFrom(ask(reply -> member.leases().list(request, Caller.LOCAL, reply)));
  }

  public LeaseTimeToLiveResponse timeToLive(long id) throws Exception {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
    return LeaseTimeToLiveResponse.parseFrom(ask(reply -> member.leases().timeToLive(request, Caller.LOCAL, reply)));
  }

  public StatusResponse status() throws Exception {
    StatusRequest request = StatusRequest.getDefaultInstance();
    return StatusResponse.parseFrom(ask(reply -> member.maintenance().status(request, Caller.LOCAL, reply)));
  }

  public AlarmResponse alarm(AlarmRequest request) throws Exception {
    return AlarmResponse.parseFrom(ask(reply -> member.maintenance().alarm(request, Caller.LOCAL, reply)));
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
