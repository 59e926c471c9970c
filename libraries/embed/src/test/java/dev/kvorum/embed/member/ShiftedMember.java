package dev.kvorum.embed.member;

import dev.kvorum.embed.call.LocalEndpoint;
import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.embed.settings.MemberPlan;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Disk;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.member.peer.CutLinks;
import dev.kvorum.member.peer.LocalLinks;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeSettings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// An embedded member in memory whose wall clock follows the manual clock, and can be shifted. Unlike a
/// [HostedMember], it runs with exactly the given settings, so it can have a scrub.
public final class ShiftedMember implements Clock {
  /// The run passes the turn of a year and a leap day.
  private static final long ORIGIN_MILLIS = Instant.parse("2031-12-15T00:00:00Z").toEpochMilli();

  private final MemberPlan plan;
  private final NodeSettings settings;
  private final ClusterScheduler scheduler;
  private final Network network;
  private final Disk disk = new MemoryDisk();
  private volatile long shiftMillis;
  private volatile long startNanos;
  private volatile @Nullable MemberRun run;

  /// Connects the members that share it.
  public static final class Network {
    private final Map<Long, LocalLinks> links = new ConcurrentHashMap<>();
  }

  public ShiftedMember(MemberPlan plan, NodeSettings settings, ClusterScheduler scheduler, Network network) {
    this.plan = plan;
    this.settings = settings;
    this.scheduler = scheduler;
    this.network = network;
  }

  @Override
  public long nanos() {
    return scheduler.nanos();
  }

  @Override
  public long wallMillis() {
    return ORIGIN_MILLIS + TimeUnit.NANOSECONDS.toMillis(nanos()) + shiftMillis;
  }

  /// Sets the wall clock so far ahead of the true time.
  public void shift(Duration ahead) {
    shiftMillis = ahead.toMillis();
  }

  /// A command.
  public void start() throws IOException {
    MemberRun next = new MemberRun(plan, scheduler, this, disk, new DiskFaults(scheduler));
    next.start(settings, network.links, false, new CutLinks());
    run = next;
    startNanos = nanos();
  }

  public Duration uptime() {
    return Duration.ofNanos(nanos() - startNanos);
  }

  /// A command. Does nothing if the member is not running.
  public void end(boolean isGraceful) {
    MemberRun ending = run;
    run = null;
    if (ending != null && isGraceful) {
      ending.stop();
    } else if (ending != null) {
      ending.kill();
    }
  }

  public boolean isReady() {
    return run != null && node().whenReady().isDone() && node().member().hasLeader();
  }

  public boolean isLeader() {
    return run != null && node().member().isLeader();
  }

  public Node node() {
    return Objects.requireNonNull(run).node();
  }

  public LocalEndpoint endpoint() {
    return Objects.requireNonNull(run).endpoint();
  }

  public Disk disk() {
    return disk;
  }

  @Override
  public String toString() {
    return plan.name();
  }
}
