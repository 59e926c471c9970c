package dev.kvorum.embed.member;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.embed.call.ClientScheduler;
import dev.kvorum.embed.call.Clients;
import dev.kvorum.embed.call.LocalEndpoint;
import dev.kvorum.embed.call.Route;
import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.embed.scheduling.ManualScheduler;
import dev.kvorum.embed.scheduling.OwnedThreads;
import dev.kvorum.embed.scheduling.RealScheduler;
import dev.kvorum.embed.settings.MemberPlan;
import dev.kvorum.member.peer.LocalLinks;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members, the clients and the scheduler of one `Kvorum`. Thread-safe.
public final class HostedCluster {
  private static final Logger LOG = LoggerFactory.getLogger(HostedCluster.class);

  /// How long [#close] waits for listeners of the application that block.
  private static final long LISTENER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final OwnedThreads threads = new OwnedThreads();
  private final ClusterScheduler scheduler;
  private final ClientScheduler clientScheduler;
  private final Clients clients;
  private final List<HostedMember> members;
  private final Quorum quorum;
  private final Route anyMember = this::bestEndpoint;
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final CompletableFuture<Boolean> membersClosed = new CompletableFuture<>();

  /// Starts no member yet.
  ///
  /// @param onFailure gets the name of a member that has stopped by itself, and the reason; it may block
  public HostedCluster(List<MemberPlan> plans, boolean manualClock, BiConsumer<String, IOException> onFailure) {
    Map<Long, LocalLinks> network = new ConcurrentHashMap<>();
    this.scheduler = manualClock ? new ManualScheduler(threads) : new RealScheduler(threads);
    this.clientScheduler = new ClientScheduler(scheduler, threads);
    this.clients = new Clients(clientScheduler);
    this.members =
        plans.stream()
            .map(plan -> new HostedMember(plan, scheduler, network, failed -> report(failed, onFailure)))
            .toList();
    this.quorum = new Quorum(members);
  }

  private void report(HostedMember failed, BiConsumer<String, IOException> onFailure) {
    IOException cause = Objects.requireNonNull(failed.failure());
    clientScheduler.run(() -> onFailure.accept(failed.plan().name(), cause));
  }

  public List<HostedMember> members() {
    return members;
  }

  public ClusterScheduler scheduler() {
    return scheduler;
  }

  public boolean hasManualClock() {
    return scheduler instanceof ManualScheduler;
  }

  public Clients clients() {
    return clients;
  }

  Quorum quorum() {
    return quorum;
  }

  /// Runs `task` on a new thread that [#close] waits for.
  public void startThread(String name, Runnable task) {
    threads.factory(name).newThread(task).start();
  }

  /// Prefers the leader, then a member that is connected to the others.
  public Route anyMember() {
    return anyMember;
  }

  private LocalEndpoint bestEndpoint() throws CallException {
    HostedMember leader = quorum.leader();
    LocalEndpoint best = leader == null ? null : leader.endpoint();
    for (HostedMember member : members) {
      best = best == null && member.isConnected() ? member.endpoint() : best;
    }
    for (HostedMember member : members) {
      best = best == null ? member.endpoint() : best;
    }
    if (best == null) {
      throw members.size() == 1
          ? unavailable(members.getFirst())
          : new CallException(GrpcCode.UNAVAILABLE, "no member is running and ready", false);
    }
    return best;
  }

  public static Route only(HostedMember member) {
    return () -> {
      LocalEndpoint endpoint = member.endpoint();
      if (endpoint == null) {
        throw unavailable(member);
      }
      return endpoint;
    };
  }

  private static CallException unavailable(HostedMember member) {
    String state = member.isRunning() ? " is not ready" : " is not running";
    return new CallException(GrpcCode.UNAVAILABLE, "member " + member.plan().name() + state, false, member.failure());
  }

  /// @throws IllegalStateException after [#close]
  public void requireOpen() {
    if (isClosing.get()) {
      throw new IllegalStateException("this Kvorum is closed");
    }
  }

  /// Runs a command and waits for its result. After an interrupt, the command still runs.
  public <T> T command(Callable<T> command) throws IOException, InterruptedException {
    return resultOf(scheduler.submit(command));
  }

  <T> T resultOf(CompletableFuture<T> result) throws IOException, InterruptedException {
    scheduler.pause(ClusterScheduler.NO_TIMEOUT, result);
    try {
      return result.get();
    } catch (ExecutionException e) {
      requireOpen();
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    }
  }

  /// Ends everything. An interrupt stays pending. A second call waits for the members, too.
  public void close() {
    if (isClosing.compareAndSet(false, true)) {
      clients.close();
      scheduler.stop(this::closeMembers).whenComplete((done, failure) -> closed(failure));
      membersClosed.join();
      List<String> stuck = threads.end(LISTENER_NANOS);
      if (!stuck.isEmpty()) {
        LOG.atWarn().addKeyValue("threads", stuck).log("interrupted listeners that still ran after the close");
      }
    }
    membersClosed.join();
  }

  private void closed(@Nullable Throwable failure) {
    if (failure != null) {
      LOG.atError().setCause(failure).log("closing was not clean");
    }
    membersClosed.complete(true);
  }

  private void closeMembers() {
    try {
      members.forEach(HostedMember::close);
    } finally {
      clientScheduler.stop();
    }
  }
}
