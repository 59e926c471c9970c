package dev.kvorum.daemon.warmup;

import dev.kvorum.member.Member;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.ThrowAwayCluster;
import dev.kvorum.server.debug.DebugPages;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import javax.management.JMException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [Workload] against a [ThrowAwayCluster], on a thread of its own.
///
/// If the operator grants the time, a member that returns to a cluster which does not need it does this before it
/// serves clients. Any other member serves at once. The rest of the workload runs while the member is idle. Real
/// requests make the JVM compile the same code, so they count towards the total.
public final class WarmUp {
  /// The threads of the throw-away cluster belong to a group of this name. Their log lines are not the member's.
  public static final String THREAD_GROUP = "throw-away";

  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

  /// The JVM compiles a method with its optimizing compiler after 5,000 to 15,000 calls.
  private static final int REQUESTS = 30_000;

  /// In less time, the throw-away cluster would hardly have started.
  private static final long STANDBY_NANOS_MIN = Duration.ofSeconds(1).toNanos();

  private static final int TRAINING_STEPS = 500;

  /// The throw-away cluster needs about half of this.
  private static final long FREE_HEAP_BYTES_MIN = 64 << 20;

  /// A full collection of such a heap takes some tens of milliseconds.
  private static final long COLLECTED_HEAP_BYTES_MAX = 96 << 20;

  private final EtcdServer server;
  private final Future<?> end;
  private final Member member;
  private final Idleness idleness;
  private final CompletableFuture<Void> mayServe = new CompletableFuture<>();
  private final CompletableFuture<Void> standingBy = new CompletableFuture<>();
  private int sent;

  private WarmUp(EtcdServer server, Future<?> end) {
    this.server = server;
    this.end = end;
    this.member = server.member();
    this.idleness = new Idleness(server.node());
  }

  /// Starts the warm-up of a server that is ready and does not serve clients yet.
  ///
  /// @param timeoutNanos how long clients may be kept waiting; 0 or less for no warm-up at all
  /// @param end done when the server is to stop, which ends the warm-up
  /// @return completes when the server is to serve clients
  public static CompletableFuture<Void> start(EtcdServer server, long timeoutNanos, Future<?> end) {
    if (timeoutNanos <= 0) {
      return CompletableFuture.completedFuture(null);
    }
    WarmUp warmUp = new WarmUp(server, end);
    if (timeoutNanos < STANDBY_NANOS_MIN) {
      warmUp.mayServe.complete(null);
    } else {
      warmUp.member.standBy(timeoutNanos, () -> warmUp.standingBy.complete(null), () -> warmUp.mayServe.complete(null));
    }
    Thread.ofPlatform().daemon().name("warm-up").start(warmUp::run);
    return warmUp.mayServe;
  }

  /// Sends a part of the workload on the calling thread, for the training of the start-up cache.
  public static void train(EtcdServer model) throws IOException, InterruptedException {
    try (ThrowAwayCluster cluster = ThrowAwayCluster.like(model, () -> true);
        Workload workload = new Workload(cluster)) {
      for (int step = 0; step < TRAINING_STEPS; step++) {
        workload.step();
      }
    }
  }

  private void run() {
    CompletableFuture.anyOf(standingBy, mayServe).join();
    try {
      if (!mayServe.isDone() && hasMemory()) {
        LOG.info("warming up before serving clients; the cluster has a quorum without this member");
        send("before serving", () -> !mayServe.isDone());
      }
      member.endStandby();
      while (idleness.await(this::isNeeded) && hasMemory()) {
        send("while idle", idleness::continues);
        if (idleness.continues() && !end.isDone()) {
          collectGarbage();
        }
      }
    } catch (ExecutionException e) {
      LOG.atWarn().addKeyValue("error", String.valueOf(e.getCause())).log("failed to warm up");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      member.endStandby();
    }
  }

  private boolean isNeeded() {
    return isIncomplete() && !end.isDone();
  }

  private boolean isIncomplete() {
    return sent + idleness.clientRequests() < REQUESTS;
  }

  private static boolean hasMemory() {
    Runtime heap = Runtime.getRuntime();
    return heap.maxMemory() - heap.totalMemory() + heap.freeMemory() >= FREE_HEAP_BYTES_MIN;
  }

  /// G1 frees old regions only in collections that allocation causes, so an idle member would keep the garbage of the
  /// warm-up. `System.gc()` only marks. A class histogram begins with a full collection.
  private static void collectGarbage() {
    if (Runtime.getRuntime().totalMemory() <= COLLECTED_HEAP_BYTES_MAX) {
      try {
        var _ = DebugPages.ask("gcClassHistogram");
      } catch (JMException e) {
        LOG.atDebug().addKeyValue("error", String.valueOf(e)).log("failed to collect the garbage of the warm-up");
      }
    }
  }

  /// Starts a throw-away cluster, and sends requests to it for as long as `allowed` holds.
  private void send(String when, BooleanSupplier allowed) throws InterruptedException, ExecutionException {
    long startNanos = System.nanoTime();
    BooleanSupplier wanted = () -> isNeeded() && allowed.getAsBoolean();
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              try (ThrowAwayCluster cluster = ThrowAwayCluster.like(server, wanted);
                  Workload workload = new Workload(cluster)) {
                while (wanted.getAsBoolean()) {
                  sent += workload.step();
                }
              } catch (CancellationException unwanted) {
                // logged below, as any interruption
              }
              return null;
            });
    Thread.ofPlatform().daemon().group(new ThreadGroup(THREAD_GROUP)).name("warm-up-client").start(task);
    task.get();
    boolean complete = !isIncomplete();
    LOG.atInfo()
        .addKeyValue("when", when)
        .addKeyValue("requests", sent)
        .addKeyValue("complete", complete)
        .addKeyValue("took", Duration.ofNanos(System.nanoTime() - startNanos))
        .log(complete ? "warmed up" : "interrupted the warm-up to serve clients");
  }
}
