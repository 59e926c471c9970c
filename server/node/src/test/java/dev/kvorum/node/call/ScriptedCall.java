package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Clock;
import dev.kvorum.inspect.activity.ActivityRecorder;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.access.SimpleTokens;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.RequestMemory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A call whose client, loop and timers the test controls.
final class ScriptedCall implements Call, CallLoop {
  private static final Clock STILL = new SteppedClock(0);

  final Map<String, String> headers = new HashMap<>();
  /// What the client has seen, such as `message 3` and `close OK`.
  final List<String> events = new CopyOnWriteArrayList<>();
  String method = "test.Service/Method";
  boolean ready = true;
  /// True to play a client that stalls after each message or chunk.
  boolean readyUntilSend;
  /// False to play a thread other than the call's loop.
  boolean onLoop = true;

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final CallAccount account = new CallAccount(new MemoryBudget(1 << 20), 0);

  static CallServices services(BooleanSupplier hasLeader) {
    return services(hasLeader, SendAway.KNOWN);
  }

  static CallServices services(BooleanSupplier hasLeader, SendAway sendAway) {
    Admission unused =
        new Admission(
            () -> {
              throw new AssertionError("no scripted call logs in");
            },
            new SimpleTokens(STILL, 1), Credentials.WITHOUT_PASSWORDS, null, () -> 0, hasLeader, (_, _, _) -> {});
    return new CallServices(
        hasLeader, () -> false, unused, new RpcMetrics(new EtcdMetrics(), false, STILL::nanos), CallTracer.NONE,
        new OpenStreams(sendAway), new RunningCalls(),
        new RequestStats(STILL, 1, new ActivityRecorder(STILL, Runnable::run, 1, () -> 0)),
        new RequestMemory(new Fairness(true, STILL, new MemoryBudget(1)), Long.MAX_VALUE), 100, 1);
  }

  static Endpoint<byte[]> endpoint(RpcMethod.Type type, CallServices services) {
    return new Endpoint<>(new RpcMethod("test.Service/Method", type), bytes -> bytes, services);
  }

  /// Starts `served` and gives it its only request.
  static CallListener ask(ServedCall<?> served) {
    CallListener listener = served.start();
    listener.onMessage(new byte[0]);
    listener.onHalfClose();
    return listener;
  }

  void runTasks() {
    onLoop = true;
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /// Lets one stall period pass.
  void fireTimers() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  boolean hasTimers() {
    return !timers.isEmpty();
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public boolean isCurrent() {
    return onLoop;
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    timers.add(task);
    return () -> timers.remove(task);
  }

  @Override
  public String method() {
    return method;
  }

  @Override
  public @Nullable String metadata(String name) {
    return headers.get(name);
  }

  @Override
  public String remoteAddress() {
    return "127.0.0.1:1";
  }

  @Override
  public @Nullable String certificateName() {
    return null;
  }

  @Override
  public CallLoop loop() {
    return this;
  }

  @Override
  public CallAccount account() {
    return account;
  }

  @Override
  public void request(int count) {}

  @Override
  public void sendHeaders() {}

  @Override
  public void send(Encoded message) {
    events.add("message " + message.size());
    ready &= !readyUntilSend;
  }

  @Override
  public void startMessage(int size) {
    events.add("start " + size);
  }

  @Override
  public void sendChunk(Encoded chunk) {
    events.add("chunk " + chunk.size());
    ready &= !readyUntilSend;
  }

  @Override
  public boolean acceptsByteChunks() {
    return true;
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public void close(GrpcCode code, String text) {
    events.add(("close " + code + " " + text).strip());
  }

  @Override
  public void abort(GrpcCode code, String text) {
    events.add("abort " + code);
  }

  @Override
  public void drainConnection() {
    events.add("drain connection");
  }

  @Override
  public void closeConnection() {
    events.add("close connection");
  }
}
