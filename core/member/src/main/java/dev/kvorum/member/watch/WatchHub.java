package dev.kvorum.member.watch;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.metrics.WatchMetrics;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KvView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// The watch loop: it feeds every watcher of this member, so that the apply loop only hands its events over.
///
/// The hub passes the calls of other threads to the parts that the loop owns. [Watchers] has the state, and
/// serves the synced watchers. [CatchUp] serves the others. [Eviction] keeps slow clients from filling the memory.
public final class WatchHub {
  /// A response may be larger by this than a request may be, before it is cut: etcd's number.
  public static final int FRAGMENT_OVERHEAD_BYTES = 512 * 1024;

  private final Loop loop;
  private final WatchContext context;
  private final BooleanSupplier isDamaged;
  private final Watchers watchers;
  private final CatchUp catchUp;
  private final PieceReader pieces;
  final Eviction eviction;
  final WatchRequests requests;
  final ProgressReports progress;
  final WatchEndings endings;

  /// The sessions that have not been closed, for other threads, in no order.
  private final Set<WatchSession> open = ConcurrentHashMap.newKeySet();
  /// Of the events that are published and not matched yet.
  private final AtomicLong publishedBytes = new AtomicLong();
  private final Set<Outbox> toSignal = new LinkedHashSet<>();

  /// @param views retains and returns the newest published view; the caller closes it
  /// @param rights the newest users and roles
  public WatchHub(
      World world,
      Supplier<KvView> views,
      Supplier<AuthView> rights,
      Headers headers,
      WatchMetrics metrics,
      MemoryBudget memory,
      Fairness fairness,
      int fragmentBytesMax,
      long progressNotifyNanos,
      BatchSizes batches,
      BooleanSupplier isDamaged,
      Consumer<Throwable> onFailure) {
    RandomGenerator random = new SplittableRandom(world.random().nextLong());
    this.isDamaged = isDamaged;
    this.loop = world.loops().loop("watch", Integer.MAX_VALUE, this::afterBatch, onFailure);
    WatchMemory watchMemory = new WatchMemory(memory);
    this.context =
        new WatchContext(
            loop, world.loops().workers(), world.clock(), world.failpoints(), views,
            new WatchResponses(headers, fragmentBytesMax, watchMemory), watchMemory, metrics, batches);
    this.watchers = new Watchers(context);
    this.progress = new ProgressReports(context, watchers, progressNotifyNanos, random);
    this.requests = new WatchRequests(context, watchers, progress, rights);
    this.endings = new WatchEndings(context, watchers, progress);
    this.pieces = new PieceReader(context);
    this.eviction = new Eviction(context, watchers, pieces);
    CatchUpOrder order = new CatchUpOrder(fairness, batches.historyRevisions());
    this.catchUp = new CatchUp(context, watchers, order, pieces, eviction, endings);
  }

  /// @param outlet called from the watch loop whenever the session has something to poll; must not block
  public WatchSession open(Runnable outlet) {
    return open(outlet, () -> false);
  }

  /// Like [#open], but the session drops all responses once damage is known. The read of an event can be what finds
  /// the damage, and the transport ends the stream only later.
  public WatchSession openForClient(Runnable outlet) {
    return open(outlet, isDamaged);
  }

  private WatchSession open(Runnable outlet, BooleanSupplier dropsResponses) {
    WatchSession session = new WatchSession(this, new Outbox(this, context, outlet, dropsResponses));
    open.add(session); // before the view is taken, which then has all revisions that were not published
    loop.execute(() -> watchers.open(session));
    return session;
  }

  void close(WatchSession session) {
    if (open.remove(session)) {
      if (session.nextProgress != null) {
        session.nextProgress.cancel();
      }
      session.outbox.close();
      toSignal.remove(session.outbox);
      pieces.close(session.outbox);
      watchers.close(session);
    }
  }

  /// Whether a client may create another watcher. Any thread.
  ///
  /// @param isEarly for the first watchers of a stream, which may use half of the reserve. So a stream with very many
  ///     watchers does not lock other clients out.
  public boolean hasRoomForWatcher(boolean isEarly) {
    return context.memory().hasRoomForWatcher(isEarly);
  }

  /// The memory that all queued responses take. Any thread.
  ///
  /// @param then runs on the watch loop
  public void queuedBytes(LongConsumer then) {
    loop.execute(() -> then.accept(context.memory().heldBytes()));
  }

  /// Events that wait for their clients to read. Counted when asked for, so that sending pays nothing. Any thread.
  public long pendingEvents() {
    return open.stream().mapToLong(session -> session.outbox.pendingEvents()).sum();
  }

  /// Finds the `limit` watchers with the largest lag among those whose key has `prefix`. Any thread.
  ///
  /// @param then runs on the watch loop
  public void list(Bytes prefix, int limit, Consumer<WatcherScan.Result> then) {
    loop.execute(() -> new WatcherScan(watchers, loop, open.iterator(), prefix, limit, then).run());
  }

  /// Events that have become readable, in order, up to and including `upTo`. The apply loop calls it after it has
  /// published their view, and before it answers their requests.
  ///
  /// Without a stream, nothing is handed over: the first stream takes the revision from the view. If more events wait
  /// to be matched than memory has room for, the watchers read them from the history.
  public void publish(List<Event> events, long upTo) {
    if (open.isEmpty()) {
      return;
    }
    long bytes = recordBytes(events);
    if (publishedBytes.get() > 0 && publishedBytes.get() + bytes > context.memory().bytesMax() / 2) {
      context.memory().count(Protection.WATCH_WAIT);
      jumped(upTo);
      return;
    }
    publishedBytes.addAndGet(bytes);
    List<Event> batch = List.copyOf(events);
    loop.execute(
        () -> {
          watchers.feed(batch, upTo, eviction::makeRoom);
          publishedBytes.addAndGet(-bytes);
        });
  }

  private static long recordBytes(List<Event> events) {
    long bytes = 0;
    for (Event event : events) {
      bytes += event.kv().length;
    }
    return bytes;
  }

  /// The store has reached `to`, and the events up to there are only in its history. The apply loop calls it after it
  /// has published the view.
  public void jumped(long to) {
    loop.execute(() -> watchers.jumpTo(to));
  }

  /// Users or roles have changed. The apply loop calls it before it publishes later events.
  public void rightsChanged(AuthView now) {
    loop.execute(() -> endings.rightsChanged(now));
  }

  void execute(Runnable task) {
    loop.execute(task);
  }

  /// Handles a request on the loop. The transport then gets a signal, because it may wait to read the next request.
  void answer(WatchSession session, Runnable request, Runnable whenHandled) {
    loop.execute(
        () -> {
          if (!session.outbox.isClosed) {
            long begun = context.clock().nanos();
            request.run();
            context.metrics().requestAnswered(context.clock().nanos() - begun);
            whenHandled.run();
            signalAfterBatch(session.outbox);
          }
        });
  }

  void signalAfterBatch(Outbox outbox) {
    toSignal.add(outbox);
  }

  /// Moves the responses that wait for their clients to the newest view. Any thread.
  public void renewViews() {
    if (!open.isEmpty()) {
      loop.execute(pieces::renewViews);
    }
  }

  /// See [PieceReader#readOn]. Any thread.
  void readOn(Outbox outbox) {
    loop.execute(() -> pieces.readOn(outbox));
  }

  /// An outbox has room again. Any thread.
  void wake() {
    loop.execute(() -> {});
  }

  private void afterBatch() {
    pieces.run(eviction::makeRoom);
    catchUp.run();
    if (!toSignal.isEmpty()) {
      toSignal.forEach(outbox -> outbox.outlet.run());
      toSignal.clear();
    }
    context.metrics().behind(watchers.behind.size());
  }

  public void stop() {
    loop.stop();
  }

  /// Then closes the remaining streams, because the memory budget outlives a member.
  public boolean awaitStopped(long timeoutNanos) throws InterruptedException {
    if (!loop.awaitStopped(timeoutNanos)) {
      return false;
    }
    List.copyOf(watchers.sessions).forEach(this::close);
    catchUp.close();
    pieces.close();
    return true;
  }
}
