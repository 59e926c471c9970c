package dev.kvorum.member.quota;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeySums;
import dev.kvorum.state.keys.KvView;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The loop that owns the accounts, so that a check and its reservation are one step for all connections. Its methods
/// are for any thread, unless they say otherwise.
final class QuotaLoop {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// The most operations or changed keys in a [dev.kvorum.env.ShortTask].
  private static final int SHORT_KEYS_MAX = 16;

  private final World world;
  private final Supplier<KvView> views;
  private final Runnable askForView;
  private final Loop loop;
  private final WaitQueue<WaitingTask> waiting;

  /// The revision up to which the accounts have all changes.
  private long revision;

  private boolean isMeasuring;
  private boolean isMeasurementDue;

  /// Whether changes were lost since the view that is being measured.
  private boolean hasLostTrack;

  /// @param askForView makes the apply loop call [#measure] once
  QuotaLoop(
      World world, Fairness fairness, Supplier<KvView> views, Runnable askForView, Consumer<Throwable> onFailure) {
    this.world = world;
    this.views = views;
    this.askForView = askForView;
    this.loop = world.loops().loop("quota", Integer.MAX_VALUE, () -> {}, onFailure);
    this.waiting = new WaitQueue<>(fairness, loop);
  }

  boolean stop(long timeoutNanos) throws InterruptedException {
    loop.stop();
    boolean hasEnded = loop.awaitStopped(timeoutNanos);
    if (hasEnded) {
      waiting.close();
    }
    return hasEnded;
  }

  /// @return false if the loop has stopped
  private boolean run(int keys, Runnable task) {
    return keys <= SHORT_KEYS_MAX ? loop.offerShort(task::run) : loop.offer(task);
  }

  // ---- What is stored ----

  void changed(AccountTable accounts, Collection<KeyDifference> differences, long upTo) {
    run(
        differences.size(),
        () -> {
          differences.forEach(difference -> difference.addTo(accounts));
          revision = upTo;
          if (!isMeasuring) {
            waiting.drain(WaitingTask::run);
          }
        });
  }

  void lostTrack(AccountTable accounts, long upTo) {
    loop.execute(
        () -> {
          try (KvView view = views.get()) {
            accounts.all().forEach(account -> account.lostTrack(view));
          }
          revision = upTo;
          hasLostTrack = true;
          requestMeasurement();
        });
  }

  void measureSoon() {
    loop.execute(this::requestMeasurement);
  }

  private void requestMeasurement() {
    isMeasurementDue = isMeasuring;
    if (!isMeasuring) {
      isMeasuring = true;
      askForView.run();
    }
  }

  /// @param view has exactly the changes that were passed before. It is closed afterwards
  void measure(List<Account> accounts, KvView view) {
    loop.execute(
        () -> {
          revision = view.currentRevision();
          hasLostTrack = false;
          accounts.forEach(Account::beginMeasurement);
          try {
            world.loops().workers().execute(() -> sum(accounts, view));
          } catch (RejectedExecutionException full) {
            view.close();
            loop.schedule(RETRY_NANOS, askForView);
          }
        });
  }

  /// On a worker.
  private void sum(List<Account> accounts, KvView view) {
    try (view) {
      List<KeySums> sums = accounts.stream().map(each -> view.sums(KeyRange.prefix(each.quota().prefix()))).toList();
      loop.execute(() -> measured(accounts, sums));
    }
  }

  private void measured(List<Account> accounts, List<KeySums> sums) {
    for (int i = 0; i < sums.size(); i++) {
      accounts.get(i).endMeasurement(sums.get(i), !hasLostTrack);
    }
    isMeasuring = false;
    if (isMeasurementDue) {
      requestMeasurement();
    }
    waiting.drain(WaitingTask::run);
  }

  // ---- What is in flight ----

  /// Reserves the room if the accounts have it now.
  ///
  /// @param reply completes with false if the usage is too high or unknown
  void tryReserve(Reservation reservation, Reply<Boolean> reply) {
    runOrRefuse(reservation, reply, () -> reply.complete(reservation.isDecidable() && take(reservation) == null));
  }

  /// Reserves the room, or refuses `reply`, once the accounts are current.
  ///
  /// @param reply completes with false if the usage is still unknown
  void reserve(Caller caller, Reservation reservation, Reply<Boolean> reply) {
    Runnable decide = () -> runOrRefuse(reservation, reply, () -> decide(reservation, reply));
    whenCurrent(new WaitingTask(caller.on(Runnable::run), decide, reply::refuse));
  }

  private void runOrRefuse(Reservation reservation, Reply<Boolean> reply, Runnable task) {
    if (!run(reservation.size(), task)) {
      reply.refuse(EtcdException.of(EtcdError.STOPPED));
    }
  }

  private void decide(Reservation reservation, Reply<Boolean> reply) {
    if (!reservation.isDecidable()) {
      reply.complete(false);
      return;
    }
    Reservation.Refusal refusal = take(reservation);
    if (refusal == null) {
      reply.complete(true);
    } else {
      refusal.account().countRefusal(world.clock().nanos());
      reply.refuse(refusal.error());
    }
  }

  private Reservation.@Nullable Refusal take(Reservation reservation) {
    try (KvView view = views.get()) {
      return reservation.take(view);
    }
  }

  void release(Reservation reservation) {
    run(reservation.size(), reservation::release);
  }

  /// Runs `then` once the accounts have what is applied now, and the measurement under way has ended.
  void whenCurrent(WaitingTask then) {
    if (!loop.offerShort(() -> runOrWait(then))) {
      then.refuse(EtcdException.of(EtcdError.STOPPED));
    }
  }

  private void runOrWait(WaitingTask then) {
    try (KvView view = views.get()) {
      if (isMeasuring || revision < view.currentRevision()) {
        waiting.add(then);
        return;
      }
    }
    then.run();
  }
}
