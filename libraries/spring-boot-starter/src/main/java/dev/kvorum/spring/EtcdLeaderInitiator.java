package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.HeldLock;
import dev.kvorum.recipes.LeaderSelector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.util.Assert;

/// Campaigns for the role of a [Candidate], and publishes Spring Integration's `OnGrantedEvent` and `OnRevokedEvent`.
/// It resigns only when the listeners of `OnRevokedEvent` have returned, or after the TTL.
///
/// A leader that is paused or cut off can be replaced while its work still runs. So guard writes with the [HeldLock].
public final class EtcdLeaderInitiator implements SmartLifecycle, ApplicationEventPublisherAware {
  private static final Log LOG = LogFactory.getLog(EtcdLeaderInitiator.class);
  private static final long STOP_WAIT_SECONDS = 30;

  private final Etcd etcd;
  private final String prefix;
  private final Candidate candidate;
  private final Duration ttl;
  private final DefaultLeaderEventPublisher events = new DefaultLeaderEventPublisher();
  private final Context context = new LeaderContext();

  /// Each job holds the read lock.
  private final ReadWriteLock jobs = new ReentrantReadWriteLock();
  private volatile @Nullable LeaderSelector selector;
  private volatile boolean isRunning;
  private volatile @Nullable HeldLock granted;
  private volatile @Nullable HeldLock yielded;

  /// @param prefix of the keys of all elections, such as `leaders/`. Store no data there.
  /// @param ttl after which another instance replaces a leader that no longer renews its lease
  public EtcdLeaderInitiator(Etcd etcd, String prefix, Candidate candidate, Duration ttl) {
    Assert.hasLength(prefix, "the prefix of the elections must not be empty");
    Assert.isTrue(
        candidate.getRole().matches("[^/]+"), () -> "a role must be a name without a slash: " + candidate.getRole());
    this.etcd = etcd;
    this.prefix = prefix;
    this.candidate = candidate;
    this.ttl = ttl;
  }

  /// Spring Integration's view of the election. The events have the same object.
  public Context getContext() {
    return context;
  }

  /// Present while this instance leads and takes new jobs.
  public Optional<HeldLock> leadership() {
    return Optional.ofNullable(granted).filter(held -> isRunning && held != yielded && held.isHeld());
  }

  /// Reads the IDs of all candidates from etcd, the leader's first. Empty while this initiator is stopped.
  public List<String> participants() {
    return Optional.ofNullable(selector).map(LeaderSelector::participants).orElse(List.of());
  }

  /// Runs `job` on the calling thread if this instance leads. A stop or a yield waits for the job before it resigns.
  ///
  /// @return whether the job has run
  public boolean runIfLeader(Consumer<? super HeldLock> job) {
    if (!jobs.readLock().tryLock()) {
      return false;
    }
    try {
      Optional<HeldLock> leadership = leadership();
      leadership.ifPresent(job);
      return leadership.isPresent();
    } finally {
      jobs.readLock().unlock();
    }
  }

  @Override
  public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
    events.setApplicationEventPublisher(publisher);
  }

  @Override
  public synchronized void start() {
    if (selector == null) {
      isRunning = true;
      selector = LeaderSelector.start(etcd, prefix + candidate.getRole(), candidate.getId(), ttl, this::lead);
    }
  }

  /// Takes no new job, waits for the running ones, and resigns. After 30 seconds, that goes on in the background.
  @Override
  public synchronized void stop() {
    LeaderSelector ending = selector;
    isRunning = false;
    selector = null;
    if (ending != null) {
      afterJobs(ending::close).completeOnTimeout(null, STOP_WAIT_SECONDS, TimeUnit.SECONDS).join();
    }
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  private CompletableFuture<Void> afterJobs(Runnable resign) {
    Runnable task = () -> {
      jobs.writeLock().lock();
      jobs.writeLock().unlock();
      resign.run();
    };
    return CompletableFuture.runAsync(task, etcd.scheduler()::run);
  }

  private void lead(HeldLock held) throws InterruptedException {
    granted = held;
    try {
      candidate.onGranted(context);
      publish(() -> events.publishOnGranted(this, context, candidate.getRole()));
      etcd.scheduler().pause(Long.MAX_VALUE, held.lost());
    } finally {
      granted = null;
      // On another thread, because the end of the leadership interrupts this one.
      CompletableFuture.runAsync(this::revoke, etcd.scheduler()::run).join();
    }
  }

  private void revoke() {
    publish(() -> candidate.onRevoked(context));
    publish(() -> events.publishOnRevoked(this, context, candidate.getRole()));
  }

  private void publish(Runnable event) {
    try {
      event.run();
    } catch (RuntimeException e) {
      LOG.warn("A listener of the election for the role " + candidate.getRole() + " has failed", e);
    }
  }

  private final class LeaderContext implements Context {
    @Override
    public boolean isLeader() {
      return leadership().isPresent();
    }

    /// Returns at once, so that a job or a listener can call it.
    @Override
    public void yield() {
      leadership().ifPresent(held -> {
        yielded = held;
        afterJobs(held::close);
      });
    }

    @Override
    public String getRole() {
      return candidate.getRole();
    }

    @Override
    public String toString() {
      return "role " + getRole() + " in etcd, as " + candidate.getId();
    }
  }
}
