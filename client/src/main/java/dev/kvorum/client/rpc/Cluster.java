package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Calls to the members of a cluster in turn, each over a connection of its own that is made in the background.
///
/// A call waits until some member can take it, for as long as its patience lasts. Which ones are made again when they
/// fail is up to [RetryRules].
///
/// One lock guards all state, from here down to the streams of each connection. It is held for moments, never while a
/// socket or a caller's code is waited for.
public final class Cluster implements Calls {
  /// Threads that run callers' code. One that waits there for another answer gets company, without which that would
  /// never be told.
  private static final int TELLERS = 2;
  private static final int TELLERS_MAX = 1_000;
  private static final long IDLE_SECONDS = 10;

  final ReentrantLock lock = new ReentrantLock();

  private final ClusterSettings settings;
  private final ScheduledThreadPoolExecutor timer;
  private final Executor tellers;
  private final Login login;

  private List<Route> routes = List.of();
  private int turn;
  /// Calls that no member can take yet, the oldest first.
  private final Set<Exchange> waiting = new LinkedHashSet<>();
  /// Those that rest between two attempts.
  private final Set<Question> resting = new LinkedHashSet<>();
  private final Set<Connection> connections = new LinkedHashSet<>();
  private boolean closed;

  /// Begins to connect.
  ///
  /// @throws IllegalArgumentException when there are no endpoints
  public Cluster(ClusterSettings settings) {
    this.settings = settings;
    this.timer =
        new ScheduledThreadPoolExecutor(1, task -> thread("timer", task), new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
    this.tellers =
        new ForkJoinPool(
            TELLERS, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, true, 0, TELLERS_MAX, 1, pool -> true,
            IDLE_SECONDS, TimeUnit.SECONDS);
    this.login = new Login(this, settings.credentials());
    turnTo(settings.endpoints());
  }

  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    return new Question(this, method, request, options).ask();
  }

  @Override
  public CallStream open(String method, CallOptions options) {
    return new Conversation(this, method, options).open();
  }

  @Override
  public boolean renewToken(String refusal) {
    lock.lock();
    try {
      return RetryRules.blamesToken(refusal) && login.renew(login.token());
    } finally {
      lock.unlock();
    }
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
          known.connect();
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
      refuseWaiting(exchange -> true, closing());
      List.copyOf(resting).forEach(Question::attempt); // the timer will not wake them any more
      routes.forEach(Route::close);
      for (Connection connection : List.copyOf(connections)) {
        connection.cancelAll();
        connection.close(new IOException("the client has been closed"));
      }
    } finally {
      lock.unlock();
    }
    timer.shutdownNow();
  }

  /// Sends a call on its way, now or when a member can take it.
  void begin(Exchange exchange) {
    if (closed) {
      exchange.end(closing(), false);
    } else {
      waiting.add(exchange);
      dispatch();
    }
  }

  /// Has `question` make its next attempt after a while; at once if the client is closed before, so that it ends.
  void rest(Question question, long nanos) {
    resting.add(question);
    after(nanos, question::attempt);
  }

  /// Hands waiting calls to members that can take them.
  void dispatch() {
    boolean needsToken = false;
    for (Exchange exchange : List.copyOf(waiting)) {
      if (login.isAwaitedBy(exchange)) {
        needsToken = true;
        continue;
      }
      Connection connection = next();
      if (connection == null) {
        break;
      }
      waiting.remove(exchange);
      connection.take(exchange);
    }
    if (needsToken) {
      login.begin();
    }
  }

  /// The next member in turn that can take a call.
  private @Nullable Connection next() {
    for (int i = 0; i < routes.size(); i++) {
      int at = (turn + i) % routes.size();
      Connection connection = routes.get(at).connection();
      if (connection != null) {
        turn = at + 1;
        return connection;
      }
    }
    return null;
  }

  /// Ends those waiting calls that `which` holds for.
  void refuseWaiting(Predicate<Exchange> which, CallException why) {
    for (Exchange exchange : List.copyOf(waiting)) {
      if (which.test(exchange)) {
        exchange.end(why, false);
      }
    }
  }

  void wake(Question question) {
    resting.remove(question);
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

  /// What keeps calls waiting, as far as it is known.
  @Nullable IOException whyNobodyIsReady() {
    for (Route route : routes) {
      IOException failure = route.failure();
      if (failure != null) {
        return new IOException(FailureText.connectionError(failure), failure);
      }
    }
    return null;
  }

  static CallException closing() {
    return new CallException(GrpcCode.CANCELED, "grpc: the client connection is closing", true);
  }

  static CallException tooLarge(int bytes, int bytesMax) {
    String text = "trying to send message larger than max (" + bytes + " vs. " + bytesMax + ")";
    return new CallException(GrpcCode.RESOURCE_EXHAUSTED, text, false);
  }

  ClusterSettings settings() {
    return settings;
  }

  Login login() {
    return login;
  }

  Future<?> after(long nanos, Runnable task) {
    return timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  /// Runs a caller's code.
  void tell(Runnable task) {
    tellers.execute(task);
  }

  /// None of ours keeps a program from ending.
  Thread thread(String does, Runnable task) {
    Thread thread = new Thread(task, "kvorum " + does);
    thread.setDaemon(true);
    return thread;
  }
}
