package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Calls to the members of a cluster in turn, each over a connection of its own that is made in the background.
///
/// A call waits until some member can take it, for as long as its patience lasts. Which ones are made again when they
/// fail is up to [RetryRules]. Calls avoid a member that does not answer ([KeepAlive]). The client of an application
/// also prefers near and healthy members ([MemberRating]).
///
/// One lock guards all state, from here down to the streams of each connection. It is held for moments, never while a
/// socket or a caller's code is waited for.
public final class Cluster implements Calls {
  /// Bounds the threads of an application that blocks in every callback.
  private static final int CALLBACK_WORKERS_MAX = 1_000;
  /// The client's own callbacks for logins and renewals do not block.
  private static final int URGENT_CALLBACK_WORKERS_MAX = 4;
  private static final long CLOSED_TIMER_IDLE_MILLIS = 100;
  private static final long EMPTY_TASK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final List<MemberRating.Rank> RANKS = List.of(MemberRating.Rank.values());

  final ReentrantLock lock = new ReentrantLock();

  private final ClusterSettings settings;
  /// Null unless the client connects [#onDemand].
  private final @Nullable Duration connectTimeout;
  private final @Nullable ThreadFactory threads;
  /// For the application's code on the client's threads, such as a trust manager.
  private final @Nullable ClassLoader loader = ApplicationLoader.current();
  private final @Nullable ConnectionObserver observer;
  private final ScheduledThreadPoolExecutor timer;
  private final CallbackPool callbacks;
  private final CallbackPool urgentCallbacks;
  private final AtomicLong sequence = new AtomicLong();
  private final CountDownLatch firstConnection = new CountDownLatch(1);
  private final Login login;

  /// Null for a client that uses all members in turn.
  private final @Nullable ProbeRounds probeRounds;

  private List<Route> routes = List.of();
  private int turn;
  private long keepAliveNanos;
  /// Calls that no member can take yet.
  private final TreeSet<Exchange> waiting = new TreeSet<>();
  /// Those that rest between two attempts.
  private final Set<UnaryCall> resting = new LinkedHashSet<>();
  private final Set<Connection> connections = new LinkedHashSet<>();
  /// See [#deadline].
  private @Nullable Future<?> emptyTask;
  private boolean closed;

  /// Begins to connect.
  ///
  /// @throws IllegalArgumentException when there are no endpoints
  public Cluster(ClusterSettings settings) {
    this(settings, null, null, null);
  }

  /// The client of an application. It begins to connect, reports the connections to `observer`, and prefers near and
  /// healthy members.
  public Cluster(ClusterSettings settings, ConnectionObserver observer) {
    this(settings, null, null, observer);
  }

  /// A client of one server, for a caller that has its own rules for retries. The client connects only when a call
  /// needs a connection. If that attempt fails, the call fails with UNAVAILABLE. [RetryRules#allow] does not apply.
  ///
  /// @param connectTimeout for the TCP connection
  /// @throws IllegalArgumentException unless there is exactly one endpoint
  public static Cluster onDemand(ClusterSettings settings, Duration connectTimeout) {
    return onDemand(settings, connectTimeout, null);
  }

  /// @param threads makes all threads of the client; null for daemon threads
  public static Cluster onDemand(ClusterSettings settings, Duration connectTimeout, @Nullable ThreadFactory threads) {
    if (settings.endpoints().size() != 1) {
      throw new IllegalArgumentException("not one endpoint: " + settings.endpoints());
    }
    return new Cluster(settings, connectTimeout, threads, null);
  }

  private Cluster(
      ClusterSettings settings, @Nullable Duration connectTimeout, @Nullable ThreadFactory threads,
      @Nullable ConnectionObserver observer) {
    this.observer = observer;
    this.settings = settings;
    this.connectTimeout = connectTimeout;
    this.threads = threads;
    this.timer = new ScheduledThreadPoolExecutor(1, task -> thread("timer", task));
    timer.setRemoveOnCancelPolicy(true);
    this.callbacks = new CallbackPool(task -> thread("callbacks", task), CALLBACK_WORKERS_MAX, timer);
    this.urgentCallbacks =
        new CallbackPool(task -> thread("renewal callbacks", task), URGENT_CALLBACK_WORKERS_MAX, timer);
    this.keepAliveNanos = settings.keepAliveTime().toNanos();
    this.login = new Login(this, settings.credentials());
    this.probeRounds = observer == null ? null : new ProbeRounds(this);
    this.turn = observer == null ? 0 : ThreadLocalRandom.current().nextInt(Math.max(1, settings.endpoints().size()));
    turnTo(settings.endpoints());
  }

  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    return new UnaryCall(this, method, request, options).ask();
  }

  @Override
  public CallStream open(String method, CallOptions options) {
    return new StreamingCall(this, method, options).open();
  }

  @Override
  public boolean renewToken(String refusal) {
    lock.lock();
    try {
      return RetryRules.blamesToken(refusal) && login.renew(login.token(), refusal);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public @Nullable String connectionFailure() {
    lock.lock();
    try {
      return closed || isConnected() ? null : whyNoMemberIsUsable().getMessage();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the client has had its first connection to any member. Returns false after the timeout.
  public boolean awaitFirstConnection(Duration timeout) throws InterruptedException {
    return firstConnection.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Where calls go from now on. Those under way are not disturbed, nor are connections that stay useful.
  public void turnTo(List<String> endpoints) {
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("etcdclient: no available endpoints");
    }
    lock.lock();
    try {
      if (closed) {
        return;
      }
      Map<String, Route> before = new LinkedHashMap<>();
      routes.forEach(route -> before.put(route.endpoint().text(), route));
      List<Route> next = new ArrayList<>();
      for (String endpoint : new LinkedHashSet<>(endpoints)) {
        Route known = before.remove(endpoint);
        if (known == null) {
          known = new Route(this, Endpoint.parse(endpoint, settings.endpoints()));
          if (!isOnDemand()) {
            known.connect();
          }
        }
        next.add(known);
      }
      routes = next;
      before.values().forEach(Route::close);
    } finally {
      lock.unlock();
    }
  }

  public List<String> endpoints() {
    lock.lock();
    try {
      return routes.stream().map(route -> route.endpoint().text()).toList();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      refuseWaiting(exchange -> true, closing(false));
      List.copyOf(resting).forEach(UnaryCall::attempt); // so that they end now
      routes.forEach(Route::close);
      for (Connection connection : List.copyOf(connections)) {
        connection.cancelAll();
        connection.close(new IOException("the client has been closed"));
      }
    } finally {
      lock.unlock();
    }
    callbacks.endIdleThreads();
    urgentCallbacks.endIdleThreads();
    // The timer still closes sockets whose last frames cannot be written, and starts threads for pending callbacks.
    timer.setKeepAliveTime(CLOSED_TIMER_IDLE_MILLIS, TimeUnit.MILLISECONDS);
    timer.allowCoreThreadTimeOut(true);
  }

  /// Sends a call on its way, now or when a member can take it.
  void begin(Exchange exchange) {
    if (closed) {
      exchange.end(closing(false), false);
    } else {
      if (probeRounds != null && hasSeveralEndpoints()) {
        probeRounds.callBegun();
      }
      waiting.add(exchange);
      dispatch();
    }
  }

  /// Has `call` make its next attempt after a while; at once if the client is closed before, so that it ends.
  void rest(UnaryCall call, long nanos) {
    resting.add(call);
    after(nanos, call::attempt);
  }

  /// Hands waiting calls to members that can take them.
  void dispatch() {
    while (!waiting.isEmpty()) {
      Exchange exchange = waiting.first();
      if (login.isAwaitedBy(exchange)) {
        login.begin();
        return;
      }
      Connection connection = next();
      if (connection == null) {
        if (isOnDemand()) {
          routes.get(0).connectIfIdle();
        }
        return;
      }
      waiting.remove(exchange);
      connection.take(exchange);
    }
  }

  /// The next member in turn that can take a call, among those of the best rank. An unhealthy member gets calls only
  /// while no member is healthy.
  ///
  /// No call is sent while a ping is unanswered: a write that is lost with the connection cannot be repeated.
  private @Nullable Connection next() {
    long now = System.nanoTime();
    Connection slow = null;
    boolean hasHealthy = false;
    for (MemberRating.Rank rank : RANKS) {
      if (rank == MemberRating.Rank.UNHEALTHY && hasHealthy) {
        break;
      }
      for (int i = 0; i < routes.size(); i++) {
        int at = (turn + i) % routes.size();
        Connection connection = routes.get(at).connection();
        if (connection == null || connection.probes().rating.rank() != rank) {
          continue;
        }
        hasHealthy |= rank.isHealthy();
        if (!connection.hasRoom()) {
          continue;
        }
        KeepAlive keepAlive = connection.keepAlive();
        if (keepAlive.needsPingBeforeCall(now)) {
          connection.ping(now);
        }
        if (!keepAlive.isOverdue(now)) {
          turn = keepAlive.isPingPending() ? at : at + 1;
          return keepAlive.isPingPending() ? null : connection;
        }
        if (slow == null && !keepAlive.isPingPending()) {
          slow = connection;
        }
      }
    }
    return slow;
  }

  /// Ends those waiting calls that `which` holds for.
  void refuseWaiting(Predicate<Exchange> which, CallException why) {
    for (Exchange exchange : List.copyOf(waiting)) {
      if (which.test(exchange)) {
        exchange.end(why, false);
      }
    }
  }

  void wake(UnaryCall call) {
    resting.remove(call);
  }

  void forget(Exchange exchange) {
    waiting.remove(exchange);
  }

  void opened(Connection connection) {
    lock.lock();
    try {
      connections.add(connection);
      if (closed) {
        connection.close(new IOException("the client has been closed"));
      }
    } finally {
      lock.unlock();
    }
  }

  void ended(Connection connection) {
    connections.remove(connection);
  }

  /// A member has a new connection.
  void connected(Connection connection) {
    firstConnection.countDown();
    if (ratesMembers()) {
      connection.probes().check();
    }
    dispatch();
  }

  boolean ratesMembers() {
    return probeRounds != null && hasSeveralEndpoints() && !closed;
  }

  /// The connections for new calls.
  List<Connection> usableConnections() {
    return routes.stream().map(Route::connection).filter(Objects::nonNull).toList();
  }

  /// A member's rating has changed, or a member is gone.
  void compareMembers() {
    if (ratesMembers()) {
      MemberRating.compare(usableConnections().stream().map(connection -> connection.probes().rating).toList());
    }
  }

  private boolean isConnected() {
    for (Route route : routes) {
      if (route.connection() != null) {
        return true;
      }
    }
    return false;
  }

  boolean hasSeveralEndpoints() {
    return routes.size() > 1;
  }

  KeepAlive newKeepAlive() {
    return new KeepAlive(keepAliveNanos, settings.keepAliveTimeout().toNanos(), System.nanoTime());
  }

  /// A server has refused pings at this interval. New connections to all members use twice the interval (gRFC A8).
  void pingLessOftenThan(long refusedNanos) {
    keepAliveNanos = Math.max(keepAliveNanos, Math.min(2 * refusedNanos, ClusterSettings.KEEP_ALIVE_MAX.toNanos()));
  }

  /// Why a call has no stream yet.
  IOException whyWaiting(Exchange exchange) {
    return isConnected() && login.isAwaitedBy(exchange) ? new IOException(login.whyWaiting()) : whyNoMemberIsUsable();
  }

  /// The result has a cause if a connection has failed.
  private IOException whyNoMemberIsUsable() {
    StringJoiner reasons = new StringJoiner("; ");
    IOException first = null;
    for (Route route : routes) {
      boolean needsName = route.failure() != null && hasSeveralEndpoints();
      reasons.add((needsName ? route.endpoint() + ": " : "") + route.whyUnusable());
      first = first == null ? route.failure() : first;
    }
    return new IOException(reasons.toString(), first);
  }

  /// @param reached whether a server may have processed the call
  static CallException closing(boolean reached) {
    return new CallException(GrpcCode.CANCELED, "grpc: the client connection is closing", reached);
  }

  static CallException tooLarge(int bytes, int bytesMax) {
    String text = "trying to send message larger than max (" + bytes + " vs. " + bytesMax + ")";
    return new CallException(GrpcCode.RESOURCE_EXHAUSTED, text, false);
  }

  ClusterSettings settings() {
    return settings;
  }

  @Nullable ConnectionObserver observer() {
    return observer;
  }

  boolean isOnDemand() {
    return connectTimeout != null;
  }

  int connectMillis() {
    return connectTimeout == null
        ? Dialler.PATIENCE_MILLIS
        : (int) Math.max(1, Math.min(connectTimeout.toMillis(), Integer.MAX_VALUE));
  }

  Login login() {
    return login;
  }

  Future<?> after(long nanos, Runnable task) {
    return timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  /// Like [#after], for the deadline of a call. The timer's thread wakes whenever a new task is its earliest, which
  /// would be once for each call of a sequential caller. An earlier empty task prevents that.
  Future<?> deadline(long nanos, Runnable task) {
    if (emptyTask == null || emptyTask.isDone()) {
      emptyTask = after(EMPTY_TASK_NANOS, () -> {});
    }
    return after(nanos, task);
  }

  long nextSequence() {
    return sequence.incrementAndGet();
  }

  /// Runs a caller's code. The results of urgent calls have threads of their own.
  void tell(boolean isUrgent, Runnable task) {
    (isUrgent ? urgentCallbacks : callbacks).execute(task);
  }

  /// By default a daemon thread, which inherits neither the priority nor the thread-local values of its creator.
  Thread thread(String does, Runnable task) {
    if (threads != null) {
      return threads.newThread(task);
    }
    Thread thread = new Thread(null, task, "kvorum " + does, 0, false);
    thread.setDaemon(true);
    thread.setPriority(Thread.NORM_PRIORITY);
    thread.setContextClassLoader(loader);
    return thread;
  }
}
