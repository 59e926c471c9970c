package dev.kvorum.embed.member;

import dev.kvorum.embed.call.LocalEndpoint;
import dev.kvorum.embed.network.NetworkMember;
import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.embed.scheduling.OwnedThreads;
import dev.kvorum.embed.settings.MemberPlan;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Disk;
import dev.kvorum.env.FaultyDisk;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.CutLinks;
import dev.kvorum.member.peer.LocalLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan;
import dev.kvorum.node.DataDirectory;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeEnvironment;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.node.call.CallTracer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member from one start to its stop: what a process is for `bin/etcd`. It owns the threads and the open files.
/// Starting and ending it are commands. The other methods are thread-safe.
final class MemberRun {
  private static final Logger LOG = LoggerFactory.getLogger(MemberRun.class);

  /// After this time, a thread counts as stuck.
  private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int LOGINS_MAX = 128;

  private final MemberPlan plan;
  private final OwnedThreads threads;
  private final MemberLoops loops;
  private final FaultyDisk disk;
  private final World world;
  private final Executor hashing;
  private final CompletableFuture<IOException> failure = new CompletableFuture<>();
  private final Loop callLoop;
  private volatile @Nullable Node node;
  private volatile @Nullable LocalEndpoint endpoint;
  private volatile @Nullable LocalLinks links;
  private @Nullable NetworkMember network;

  /// @param clock has the monotonic time of `scheduler`
  MemberRun(MemberPlan plan, ClusterScheduler scheduler, Clock clock, Disk disk, DiskFaults faults) {
    this.plan = plan;
    this.threads = new OwnedThreads(plan.name());
    this.loops = new MemberLoops(scheduler, threads);
    this.disk = new FaultyDisk(disk, faults);
    this.world = new World(clock, this.disk, loops, scheduler.newRandom());
    this.hashing = scheduler.pool(threads, "passwords", 1, LOGINS_MAX);
    this.callLoop = loops.loop("calls", Integer.MAX_VALUE, () -> {}, cause -> halted("the call loop failed", cause));
  }

  /// After a failure, the caller must [#kill] the run.
  ///
  /// @param others the links of the other members in this process
  void start(NodeSettings settings, Map<Long, LocalLinks> others, boolean isCutOff, CutLinks cutLinks)
      throws IOException {
    MemoryBudget memory = new MemoryBudget(MemoryPlan.ofEmbedded(plan.heapBytes()));
    Node started;
    if (plan.hasListeners()) {
      network = NetworkMember.start(plan.config(), settings, world, memory, hashing, threads::factory, this::halted);
      started = network.node();
    } else {
      LocalLinks local = new LocalLinks(others, cutLinks, world.clock(), callLoop, loops.workers());
      local.setCutOff(isCutOff);
      links = local;
      DataDirectory.inspect(disk, settings.member().dataDir()).makeWritable();
      NodeEnvironment environment =
          new NodeEnvironment(world, memory, hashing, new EtcdMetrics(), local, CallTracer.NONE, this::halted);
      started = Node.start(settings, environment, FirstStart.founding(settings.member()));
    }
    node = started;
    endpoint = new LocalEndpoint(plan.name(), started.calls(), callLoop);
  }

  /// With a manual clock, the cleanup may come much later. The others must not notice the delay.
  private void halted(String what, Throwable cause) {
    failure.complete(new IOException(what + ": " + rootCause(cause), cause));
    disconnect();
  }

  private static Throwable rootCause(Throwable failure) {
    return failure.getCause() == null ? failure : rootCause(failure.getCause());
  }

  private void disconnect() {
    loops.kill();
    LocalLinks local = links;
    if (local != null) {
      local.stop();
    }
    closeEndpoint();
  }

  private void closeEndpoint() {
    LocalEndpoint open = endpoint;
    if (open != null) {
      open.close();
    }
  }

  Node node() {
    return Objects.requireNonNull(node);
  }

  LocalEndpoint endpoint() {
    return Objects.requireNonNull(endpoint);
  }

  MemberLoops loops() {
    return loops;
  }

  /// Null unless the settings name listeners. Only for commands.
  @Nullable NetworkMember network() {
    return network;
  }

  /// Completes with the reason, if the member cannot continue.
  CompletableFuture<IOException> whenHalted() {
    return failure;
  }

  void setCutOff(boolean cutOff) {
    Objects.requireNonNull(links).setCutOff(cutOff);
  }

  /// Writes what is pending, and closes the files.
  void stop() {
    loops.setPaused(false);
    closeEndpoint();
    if (network == null) {
      node().closeWithoutTransfer();
    }
    end();
  }

  /// Ends the run as `kill -9` ends a process.
  void kill() {
    disconnect();
    disk.freeze();
    Node started = node;
    if (started != null) {
      started.abandon();
    }
    end();
  }

  private void end() {
    if (network != null) {
      network.close();
    }
    disk.freeze();
    loops.stop();
    List<String> stuck = threads.end(STOP_NANOS);
    if (stuck.isEmpty()) {
      disk.closeFiles(e -> LOG.atWarn().setCause(e).log("failed to close a file"));
    } else {
      LOG.atError().addKeyValue("threads", stuck).log("threads did not end in time; the member's files stay open");
    }
  }
}
