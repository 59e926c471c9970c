package dev.kvorum.recipes;

import dev.kvorum.client.Election;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Lease;
import dev.kvorum.client.LockRequest;
import dev.kvorum.client.rpc.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A candidate in an election, which campaigns again after each loss until it is closed. At each revision, the
/// [HeldLock#guard] of at most one leader is true. It does not guarantee that there is a leader at all times, nor that
/// the task of a paused leader has stopped before the next leader's task starts.
///
/// ```java
/// LeaderSelector selector = LeaderSelector.start(etcd, "leaders/billing", hostName, leadership -> {
///   while (leadership.isHeld()) {
///     sendInvoices(leadership.fencingToken());
///   }
/// });
/// ```
///
/// [#close] makes [HeldLock#isHeld] false, interrupts the task, waits for its end for at most the TTL, and only then
/// resigns. The guard holds until then. If the task itself calls `close`, the call does not wait.
///
/// It works together with Go's `concurrency.Election` and `etcdctl elect`.
public final class LeaderSelector extends BackgroundRecipe {
  private final Election election;
  private final Get queue;
  private final DistributedLock lock;
  private final Duration ttl;
  private final LeaderTask task;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final Listeners<Optional<HeldLock>> listeners = stateListeners();

  /// Held for each interrupt and each change of the next three fields, so that no interrupt reaches later work.
  private final Object interrupts = new Object();
  private @Nullable Thread thread;
  private volatile @Nullable HeldLock leadership;
  private Optional<HeldLock> announced = Optional.empty();

  private LeaderSelector(Etcd etcd, String name, String value, Duration ttl, LeaderTask task) {
    super(etcd, "election", name);
    this.lock = new DistributedLock(etcd, log, LockRequest.exclusive(name).withValue(value), ttl);
    this.election = etcd.election(name);
    this.queue = Get.prefix(name + "/").orderedBy(Get.Order.CREATE_REVISION);
    this.ttl = ttl;
    this.task = Objects.requireNonNull(task, "task");
    listeners.setCurrent(announced);
  }

  /// A candidate without a task, for a program that asks [#leadership]. The TTL is ten seconds.
  public static LeaderSelector start(Etcd etcd, String name, String value) {
    return start(etcd, name, value, OwnedLease.DEFAULT_TTL);
  }

  /// A candidate without a task, which leads until the leadership is lost or closed.
  public static LeaderSelector start(Etcd etcd, String name, String value, Duration ttl) {
    return start(etcd, name, value, ttl, held -> etcd.scheduler().pause(Long.MAX_VALUE, held.lost()));
  }

  /// With a TTL of ten seconds.
  public static LeaderSelector start(Etcd etcd, String name, String value, LeaderTask task) {
    return start(etcd, name, value, OwnedLease.DEFAULT_TTL, task);
  }

  /// Campaigns in the background, and returns at once.
  ///
  /// @param name the election owns all keys that begin with the name and a slash
  /// @param value what [#leader] tells others, such as an address
  /// @param ttl how long the leadership outlives a dead leader, in whole seconds
  public static LeaderSelector start(Etcd etcd, String name, String value, Duration ttl, LeaderTask task) {
    Retry.requireOpen(etcd);
    LeaderSelector selector = new LeaderSelector(etcd, name, value, ttl, task);
    etcd.scheduler().run(selector::run);
    return selector;
  }

  /// Whether this candidate leads, as far as this process can know.
  public boolean isLeader() {
    return leadership().isPresent();
  }

  /// Present while this candidate leads. Closing it stops the task and resigns, and the selector campaigns again.
  public Optional<HeldLock> leadership() {
    return Optional.ofNullable(leadership).filter(HeldLock::isHeld);
  }

  /// Reads the value of the present leader from the cluster.
  public Optional<String> leader() {
    return election.leader().filter(first -> first.lease() != 0).map(KeyValue::text);
  }

  /// Reads the values of all candidates from the cluster, in the order in which they lead. The first is the leader's.
  public List<String> participants() {
    return etcd.keys().run(queue).keyValues().stream().filter(key -> key.lease() != 0).map(KeyValue::text).toList();
  }

  /// Calls `listener` with the present [#leadership], and after each win and each end. A slow listener skips to the
  /// newest state. The next leader does not wait for a listener, so work that must end first belongs in a [LeaderTask].
  public ListenerRegistration addListener(Consumer<? super Optional<HeldLock>> listener) {
    return listeners.add(listener);
  }

  private void announce() {
    Optional<HeldLock> present = leadership();
    if (!present.equals(announced)) {
      announced = present;
      listeners.publish(present);
    }
  }

  private void run() {
    setThread(Thread.currentThread());
    try {
      int failureCount = 0;
      while (!isClosed() && !etcd.isClosed()) {
        failureCount = campaign(failureCount) ? 0 : failureCount + 1;
        if (!isClosed()) {
          pause(Backoff.nanos(failureCount + 1, etcd.scheduler().random()));
        }
      }
      failures.report(lock, Retry.clientClosed()); // ignored if the selector itself is closed
    } finally {
      setThread(null);
      stopped.complete(null);
    }
  }

  private void pause(long nanos) {
    try {
      etcd.scheduler().pause(nanos, stopped);
    } catch (InterruptedException e) {
      // the caller checks whether the selector is closed
    }
  }

  /// One campaign, and one term if it wins. @return false after a failure
  private boolean campaign(int failureCount) {
    Optional<HeldLock> won;
    try {
      // After a failure, an attempt without a wait shows whether the problem is over, even if another candidate leads.
      Duration timeout = failureCount > 0 ? Duration.ZERO : Retry.FOREVER;
      won = lock.attempt(etcd, etcd.scheduler().deadline(timeout), this::reportDoubts);
    } catch (InterruptedException | RuntimeException e) {
      failures.report(lock, e);
      return false;
    } catch (Error e) {
      failures.report(lock, new RecipeException(e.toString(), e));
      return false;
    }
    failures.clear(lock);
    failures.clear(task);
    return won.map(this::lead).orElse(true);
  }

  /// A waiting candidate keeps its place through an outage, so only its lease shows the outage.
  private void reportDoubts(Lease lease) {
    lease.onChange(
        hold -> {
          if (hold == Lease.Hold.DOUBTFUL) {
            failures.report(lease, new RecipeException("the candidate's lease cannot be renewed"));
          } else {
            failures.clear(lease);
          }
        });
  }

  private boolean lead(HeldLock held) {
    LeaderTerm term = new LeaderTerm(etcd, ttl);
    held.bindTo(term);
    try {
      setLeadership(held);
      held.lost().thenRun(() -> interruptTerm(held));
      if (!isClosed()) {
        task.lead(held);
      }
      return true;
    } catch (Throwable e) {
      boolean isInterrupted = e instanceof InterruptedException || Thread.currentThread().isInterrupted();
      if (isInterrupted && (isClosed() || !held.isHeld())) {
        return true;
      }
      log.warn("the leader's task has thrown an exception", e);
      failures.report(task, new RecipeException("resigned, because the task has failed: " + e, e));
      return false;
    } finally {
      setLeadership(null);
      failures.clear(held);
      term.taskEnded();
      held.release();
    }
  }

  private void setThread(@Nullable Thread next) {
    synchronized (interrupts) {
      thread = next;
      Thread.interrupted();
    }
  }

  private void setLeadership(@Nullable HeldLock next) {
    synchronized (interrupts) {
      leadership = next;
      announce();
      Thread.interrupted();
    }
  }

  private void interruptTerm(HeldLock held) {
    synchronized (interrupts) {
      if (leadership == held && thread != null) {
        announce();
        thread.interrupt();
        etcd.scheduler().after(ttl.toNanos(), () -> releaseIfRunning(held));
      }
    }
  }

  private void releaseIfRunning(HeldLock held) {
    synchronized (interrupts) {
      if (leadership != held) {
        return;
      }
      failures.report(held, new RecipeException("cannot campaign: the task of a lost leadership still runs"));
    }
    held.release();
  }

  @Override
  void stop() {
    HeldLock held;
    synchronized (interrupts) {
      held = leadership;
      if (held != null) {
        held.requestStop(); // the interrupt follows, as after a loss
      } else if (thread != null) {
        thread.interrupt();
      }
      if (thread == Thread.currentThread()) {
        return;
      }
    }
    OwnedLease.awaitCleanup(etcd, ttl, stopped);
    if (held != null && leadership == held) {
      held.release();
    }
  }
}
