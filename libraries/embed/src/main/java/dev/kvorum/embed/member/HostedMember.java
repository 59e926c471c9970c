package dev.kvorum.embed.member;

import dev.kvorum.embed.call.LocalEndpoint;
import dev.kvorum.embed.network.ClientPort;
import dev.kvorum.embed.network.NetworkMember;
import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.embed.scheduling.OwnedThreads;
import dev.kvorum.embed.settings.MemberPlan;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.member.Member;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.CutLinks;
import dev.kvorum.member.peer.LocalLinks;
import dev.kvorum.node.NodeSettings;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A member over all its runs, with what outlasts a restart: its disk, its client port and its faults.
///
/// The methods that change the member are commands. The others are thread-safe.
public final class HostedMember {
  private static final long PORT_CLOSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final MemberPlan plan;
  private final ClusterScheduler scheduler;
  private final Map<Long, LocalLinks> network;
  private final Consumer<HostedMember> onFailure;
  private final OwnedThreads threads;
  private final DiskFaults faults;
  private final CutLinks cutLinks = new CutLinks();
  /// Null after [#close], which frees the data in memory.
  private @Nullable Disk disk;
  private volatile @Nullable ClientPort port;
  private volatile @Nullable MemberRun run;
  /// The run that has opened its sockets to clients.
  private volatile @Nullable MemberRun serving;
  private volatile @Nullable IOException failure;
  private volatile CompletableFuture<?> advertised = CompletableFuture.completedFuture(true);
  private volatile boolean isRemoved;
  private volatile boolean isCutOff;
  private volatile long id;

  /// @param onFailure runs as a command, when the member has stopped by itself
  HostedMember(
      MemberPlan plan, ClusterScheduler scheduler, Map<Long, LocalLinks> network, Consumer<HostedMember> onFailure) {
    this.plan = plan;
    this.scheduler = scheduler;
    this.network = network;
    this.onFailure = onFailure;
    this.threads = new OwnedThreads(plan.name());
    this.faults = new DiskFaults(scheduler);
  }

  public MemberPlan plan() {
    return plan;
  }

  public long id() {
    return id;
  }

  public DiskFaults diskFaults() {
    return faults;
  }

  /// Why the member has stopped by itself since its last start, or null.
  public @Nullable IOException failure() {
    return failure;
  }

  boolean isRemoved() {
    return isRemoved;
  }

  private @Nullable MemberRun liveRun() {
    MemberRun current = run;
    return current == null || failure != null ? null : current;
  }

  /// Null while the member is not running.
  @Nullable Member member() {
    MemberRun current = liveRun();
    return current == null ? null : current.node().member();
  }

  public boolean isRunning() {
    return liveRun() != null;
  }

  /// Whether the member is running, and neither paused nor cut off.
  boolean isConnected() {
    MemberRun current = liveRun();
    return current != null && !isCutOff && !current.loops().isPaused();
  }

  public boolean isLeader() {
    Member member = member();
    return member != null && member.isLeader();
  }

  /// Null unless the member is ready for clients.
  @Nullable LocalEndpoint endpoint() {
    MemberRun current = liveRun();
    return current != null && isReady(current) ? current.endpoint() : null;
  }

  private static boolean isReady(MemberRun current) {
    return current.node().whenReady().state() == CompletableFuture.State.SUCCESS;
  }

  boolean joinsAutomatically() {
    return plan.hasListeners() && plan.config().healing().autoJoin();
  }

  /// Whether the member is ready, with its sockets. A member that joins automatically must also have been promoted,
  /// unless it is a read replica.
  boolean isServing() {
    Member member = member();
    if (joinsAutomatically() && (endpoint() == null || member == null || member.isPlainLearner())) {
      return false;
    }
    return endpoint() != null && (port == null && !plan.hasListeners() || serving == run && advertised.isDone());
  }

  // ---- Commands ----

  /// Runs `work` with the member's name in its log lines.
  private void named(Runnable work) {
    threads.run(work);
  }

  void start() throws IOException {
    if (disk == null) {
      disk = plan.inMemory() ? new MemoryDisk() : Disks.durable();
    }
    MemberRun next = new MemberRun(plan, scheduler, scheduler, disk, faults);
    try {
      threads.call(() -> next.start(nodeSettings(), network, isCutOff, cutLinks));
    } catch (IOException | RuntimeException | Error e) {
      named(next::kill);
      throw e;
    }
    id = next.node().member().memberId();
    failure = null;
    isRemoved = false;
    run = next;
    next.whenHalted().thenAccept(cause -> stoppedByItself(next, cause, next::kill));
    next.node().whenRemoved().thenRun(() -> removed(next));
    next.node().whenReady().thenRun(() -> submit(() -> serve(next)));
  }

  private NodeSettings nodeSettings() throws IOException {
    NodeSettings settings = plan.nodeSettings();
    MemberConfig member = settings.member();
    List<String> urls = urlsToAdvertise();
    return urls.isEmpty() ? settings : settings.withMember(member.withAdvertised(member.advertised().peer(), urls));
  }

  /// A loopback port means nothing to the clients of members on other machines.
  private List<String> urlsToAdvertise() {
    ClientPort open = port;
    return open == null || plan.hasRemotePeers() ? List.of() : List.of(open.url().toString());
  }

  private void submit(Runnable command) {
    scheduler.submit(
        () -> {
          named(command);
          return true;
        });
  }

  private void removed(MemberRun from) {
    isRemoved = true;
    stoppedByItself(from, new IOException("the member has been permanently removed from the cluster"), from::stop);
  }

  private void stoppedByItself(MemberRun stopped, IOException cause, Runnable end) {
    if (run == stopped) {
      failure = cause;
    }
    submit(
        () -> {
          if (run == stopped) {
            detach();
            end.run();
            onFailure.accept(this);
          }
        });
  }

  /// Opens the sockets of a run that is ready.
  private void serve(MemberRun ready) {
    if (liveRun() != ready) {
      return;
    }
    NetworkMember sockets = ready.network();
    if (sockets != null) {
      sockets.serveClients();
    }
    servePort(ready);
    serving = ready;
  }

  private void servePort(MemberRun ready) {
    ClientPort open = port;
    Member member = ready.node().member();
    if (open != null) {
      open.serve(ready.node(), ready.loops().workers());
      if (!member.config().advertised().client().containsAll(urlsToAdvertise())) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        advertised = done;
        member.advertise(urlsToAdvertise(), () -> done.complete(true));
      }
    }
  }

  URI listen() throws IOException {
    MemberRun current = liveRun();
    NetworkMember sockets = current == null ? null : current.network();
    if (sockets != null && !sockets.clientUrls().isEmpty()) {
      return sockets.clientUrls().getFirst();
    }
    ClientPort open = port;
    if (open == null) {
      open = ClientPort.open(plan.config(), threads::factory);
      port = open;
      open.setPaused(current != null && current.loops().isPaused());
      if (current != null && serving == current) {
        named(() -> servePort(current));
      }
    }
    return open.url();
  }

  /// Takes the run away from clients. @return null if there is none
  private @Nullable MemberRun detach() {
    MemberRun current = run;
    ClientPort open = port;
    run = null;
    serving = null;
    advertised.cancel(false);
    if (open != null) {
      open.refuse();
    }
    return current;
  }

  void stop() {
    MemberRun current = detach();
    if (current != null) {
      named(failure == null ? current::stop : current::kill);
    }
  }

  void kill() {
    MemberRun current = detach();
    if (current != null) {
      named(current::kill);
    }
  }

  void setPaused(boolean paused) {
    MemberRun current = liveRun();
    if (current == null && paused) {
      throw new IllegalStateException("member " + plan.name() + " is not running", failure);
    }
    if (current != null) {
      current.loops().setPaused(paused);
      NetworkMember sockets = current.network();
      if (sockets != null) {
        sockets.setPaused(paused);
      }
      ClientPort open = port;
      if (open != null) {
        open.setPaused(paused);
      }
    }
  }

  void setCutOff(boolean cutOff) {
    if (plan.hasListeners()) {
      throw new IllegalStateException(
          "member " + plan.name() + " has listeners of its own, and only links within this process can be cut");
    }
    isCutOff = cutOff;
    MemberRun current = run;
    if (current != null) {
      current.setCutOff(cutOff);
    }
  }

  void setLinkCut(HostedMember other, boolean isCut) {
    cutLinks.set(other.id(), isCut, scheduler.nanos());
  }

  /// Data in memory is lost anyway, so such a member is not stopped gracefully.
  void close() {
    boolean isWritable = !plan.inMemory() && !faults.isFull();
    faults.repair();
    if (isWritable) {
      stop();
    } else {
      kill();
    }
    ClientPort open = port;
    if (open != null) {
      open.close();
    }
    threads.end(PORT_CLOSE_NANOS);
    disk = null;
  }
}
