package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.client.rpc.Credentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A command's connection to the cluster and its output format, as the global flags set them.
final class Session implements AutoCloseable {
  /// For streams that make sense only with a member that knows a leader.
  static final CallOptions WITH_LEADER = new CallOptions(null, Map.of("hasleader", "true"));

  private static final long CONNECT_NANOS_MIN = 100_000_000;
  private static final long MONITOR_SECONDS = 2;

  private final ClusterSettings settings;
  private final Cluster calls;
  private final Shared shared;
  private final AtomicBoolean isMonitored = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);

  /// Without the endpoints that lack Kvorum's calls, once one has refused such a call.
  private @Nullable Session kvorumOnly;

  /// What the sessions of one command have in common.
  ///
  /// @param connectTimeout how long a call without a time limit waits for a connection
  /// @param logged the causes that are on stderr already
  private record Shared(
      CallOptions patience, Duration connectTimeout, Display display, Output err, Set<String> logged) {}

  private Session(ClusterSettings settings, Shared shared) {
    this.settings = settings;
    this.calls = new Cluster(settings);
    this.shared = shared;
  }

  /// Begins to connect.
  ///
  /// @throws ToolException when the global flags make no sense
  static Session open(Invocation call) throws ToolException {
    return open(call, Integer.MAX_VALUE);
  }

  /// The same with another default for `--max-recv-bytes`.
  static Session open(Invocation call, int receiveBytesMax) throws ToolException {
    GlobalFlags.readVariables(call);
    ClusterSettings settings = ConnectionFlags.settings(call, receiveBytesMax);
    Duration timeout = call.flags().duration("command-timeout");
    long connectNanos = Math.max(timeout.toNanos(), call.flags().duration("dial-timeout").toNanos());
    Duration connectTimeout = Duration.ofNanos(Math.max(CONNECT_NANOS_MIN, connectNanos));
    Set<String> logged = ConcurrentHashMap.newKeySet();
    return new Session(
        settings, new Shared(CallOptions.within(timeout), connectTimeout, Display.of(call), call.err(), logged));
  }

  /// To one member of the same cluster alone.
  Session to(String endpoint) {
    return new Session(settings.withEndpoints(List.of(endpoint)), shared);
  }

  /// To the same members, over connections of its own.
  Session another() {
    return new Session(settings, shared);
  }

  /// To the same members, for calls that carry the password themselves.
  Session withoutLogin() {
    return new Session(settings.withCredentials(null), shared);
  }

  /// For how long a call with a longer limit waits for a connection.
  Duration connectTimeout() {
    return shared.connectTimeout();
  }

  /// To where `make-mirror` copies.
  Session toDestination(Invocation call) throws ToolException {
    return new Session(ConnectionFlags.destination(call, settings), shared);
  }

  /// For commands that use the Java client.
  Calls calls() {
    return calls;
  }

  ClusterSettings settings() {
    return settings;
  }

  List<String> endpoints() {
    return settings.endpoints();
  }

  /// As long as `--command-timeout` allows.
  CallOptions patience() {
    return shared.patience();
  }

  Display display() {
    return shared.display();
  }

  /// Asks one question, for as long as `--command-timeout` allows.
  ///
  /// @param method such as `KV/Put`
  /// @throws ToolException with status 1 and what etcd's users know as the reason
  Message ask(String method, ProtoWriter request) throws ToolException, InterruptedException {
    return ask(method, request, patience());
  }

  /// The same without a time limit, for as long as there is a connection.
  Message askPatiently(String method, ProtoWriter request) throws ToolException, InterruptedException {
    return ask(method, request, CallOptions.NONE);
  }

  Message askWithin(Duration limit, String method, ProtoWriter request) throws ToolException, InterruptedException {
    return ask(method, request, CallOptions.within(limit));
  }

  /// Makes one of the calls that only Kvorum has.
  ///
  /// @param method such as `Keyspace/Usage`
  Message inspect(String method, ProtoWriter request) throws ToolException, InterruptedException {
    if (kvorumOnly != null) {
      return kvorumOnly.inspect(method, request);
    }
    Message response = inspectIfServed(method, request);
    if (response != null) {
      return response;
    }
    EndpointAnswers reports = EndpointAnswers.ask(this, endpoints(), DoctorReport.METHOD);
    List<String> rest = new ArrayList<>(reports.received().keySet());
    rest.addAll(reports.down().keySet());
    if (rest.isEmpty() || rest.size() == endpoints().size()) {
      throw new ToolException(
          ExitStatus.BAD_FEATURE,
          "this command needs a Kvorum member; the server is etcd, a gRPC proxy or an older Kvorum");
    }
    kvorumOnly = new Session(settings.withEndpoints(rest), shared);
    return kvorumOnly.inspect(method, request);
  }

  /// As [#inspect], but does not look for another endpoint.
  ///
  /// @return null if the server does not have the method
  @Nullable Message inspectIfServed(String method, ProtoWriter request) throws ToolException, InterruptedException {
    if (kvorumOnly != null) {
      return kvorumOnly.inspectIfServed(method, request);
    }
    try {
      return new Message(await(calls.ask("inspectpb." + method, request.toByteArray(), patience()), patience()));
    } catch (CallException e) {
      if (e.code() != GrpcCode.UNIMPLEMENTED) {
        throw failure(e);
      }
      return null;
    }
  }

  private Message ask(String method, ProtoWriter request, CallOptions options)
      throws ToolException, InterruptedException {
    try {
      return new Message(await(calls.ask("etcdserverpb." + method, request.toByteArray(), options), options));
    } catch (CallException e) {
      throw failure(e);
    }
  }

  private ToolException failure(CallException cause) {
    ToolException why = refused(cause);
    return logged(why, neverLoggedIn(cause) ? ExitStatus.BAD_CONNECTION : why.status());
  }

  /// Gives up early if the call may take longer than the connect timeout, and no member is connected.
  private byte[] await(CompletableFuture<byte[]> response, CallOptions options)
      throws CallException, InterruptedException {
    Duration limit = shared.connectTimeout();
    boolean isShort = options.patience() != null && options.patience().compareTo(limit) <= 0;
    while (true) {
      try {
        return isShort ? response.get() : response.get(limit.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        String reason = calls.connectionFailure();
        if (reason != null && response.cancel(false)) {
          throw new CallException(GrpcCode.DEADLINE_EXCEEDED, reason, false);
        }
      } catch (ExecutionException e) {
        if (e.getCause() instanceof CallException refusal) {
          throw refusal;
        }
        throw new IllegalStateException(e.getCause());
      }
    }
  }

  /// Logs the cause of a timeout now, for commands that go on or that report the failure in other words.
  ///
  /// @return the failure with `status`
  ToolException logged(ToolException failure, int status) {
    if (failure instanceof TimeoutFailure timeout) {
      log(timeout.reason());
    }
    return new ToolException(status, failure.text());
  }

  /// Logs a failure that does not end the command with an `Error:` line.
  void log(ToolException failure) {
    log(failure instanceof TimeoutFailure timeout ? timeout.reason() : failure.text());
  }

  /// Writes each cause only once.
  private void log(String reason) {
    if (shared.logged().add(reason)) {
      TimeoutFailure.log(shared.err(), reason);
    }
  }

  /// Whether no member was reachable for the login. etcd's client fails at that step.
  private boolean neverLoggedIn(CallException failure) {
    return settings.credentials() instanceof Credentials.Password
        && failure.code() == GrpcCode.DEADLINE_EXCEEDED
        && !failure.reached();
  }

  /// Waits for the first connection, for commands that run without a time limit. Such a command outlasts later
  /// outages, and their causes are logged.
  ///
  /// @throws ToolException with `status` if there is no first connection in time
  void awaitFirstConnection(int status) throws ToolException, InterruptedException {
    if (!calls.awaitFirstConnection(shared.connectTimeout()) && logConnectionFailure()) {
      throw new ToolException(status, TimeoutFailure.TEXT);
    }
    if (!isMonitored.getAndSet(true)) {
      Thread.ofPlatform().daemon().name("connection monitor").start(this::monitorConnection);
    }
  }

  private void monitorConnection() {
    try {
      while (!closed.await(MONITOR_SECONDS, TimeUnit.SECONDS)) {
        logConnectionFailure();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns false if there is a connection.
  private boolean logConnectionFailure() {
    String reason = calls.connectionFailure();
    if (reason != null) {
      log(reason);
    }
    return reason != null;
  }

  /// Opens a stream; what it throws, [#refused] puts in words.
  ///
  /// @throws ToolException with status 2 if there is no first connection in time
  CallStream stream(String method, CallOptions options) throws ToolException, InterruptedException {
    awaitFirstConnection(ExitStatus.BAD_CONNECTION);
    return calls.open("etcdserverpb." + method, options);
  }

  /// A stream with one question, and all the answers to it.
  ///
  /// @param options must have a time limit
  CallStream stream(String method, ProtoWriter request, CallOptions options) throws ToolException {
    CallStream stream = calls.open("etcdserverpb." + method, options);
    try {
      stream.send(request.toByteArray());
    } catch (CallException e) {
      throw refused(e);
    }
    stream.finish();
    return stream;
  }

  /// The error that etcd's client prints for the same failure. A failed login has a different exit status.
  static ToolException refused(CallException failure) {
    int status = isAtLogin(failure) ? ExitStatus.BAD_CONNECTION : ExitStatus.ERROR;
    if (failure.code() != GrpcCode.DEADLINE_EXCEEDED) {
      return new ToolException(status, textOf(failure));
    }
    if (failure.getCause() != null) {
      return new TimeoutFailure(status, String.valueOf(failure.getCause().getMessage()));
    }
    return new TimeoutFailure(status, (failure.reached() ? "the server has answered: " : "") + failure.text());
  }

  /// Whether the cluster has refused the log-in, not what was asked.
  static boolean isAtLogin(CallException failure) {
    return failure.getCause() instanceof CallException;
  }

  /// Whether it makes no sense to try again with another member.
  static boolean isFinal(CallException failure) {
    return switch (failure.code()) {
      case UNAVAILABLE, INTERNAL, DEADLINE_EXCEEDED -> false;
      default -> true;
    };
  }

  private static String textOf(CallException failure) {
    return EtcdError.typedByMessage(failure.text()) != null
        ? failure.text()
        : "rpc error: code = " + failure.code().label() + " desc = " + failure.text();
  }

  @Override
  public void close() {
    closed.countDown();
    calls.close();
    if (kvorumOnly != null) {
      kvorumOnly.close();
    }
  }
}
