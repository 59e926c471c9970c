package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.rig.ClientPort;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.testing.Await;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A client with one connection to one member. It puts a small value, waits for the event of its watch and gets the
/// value, again and again. It also renews a lease every second.
///
/// The client must keep its connection, its watch and its lease, and must miss no event. It repeats a request that
/// fails, and each step must succeed within [#STEP_LIMIT] of its first attempt. After a complaint the client goes on,
/// so that the run can show the cause.
final class WellBehavedClient implements AutoCloseable {
  static final Duration STEP_LIMIT = Duration.ofSeconds(5);

  private static final long ATTEMPT_MILLIS = 3_000;
  private static final long PAUSE_NANOS = 100_000_000;
  private static final long RENEWAL_PAUSE_NANOS = 1_000_000_000;
  private static final int TTL_SECONDS = 10;

  private final int number;
  private final String member;
  private final History history;
  private final ByteString key;
  private final ManagedChannel channel;
  private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
  private final AtomicReference<@Nullable String> complaint = new AtomicReference<>();
  private final AtomicLong longestStepNanos = new AtomicLong();
  private final long begunNanos = System.nanoTime();
  private volatile boolean running = true;

  // of the thread that writes
  private long writtenRevision;
  private long watchedVersion;
  private long watchedRevision;

  // of the thread that renews
  private @Nullable BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals;

  /// @param member for reports
  WellBehavedClient(int number, String member, ClientPort port, History history) {
    this.number = number;
    this.member = member;
    this.history = history;
    this.key = ByteString.copyFromUtf8("well-behaved/" + number);
    this.channel = port.connect();
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
    long lease = LeaseGrpc.newBlockingStub(Logins.withDeadline(channel)).leaseGrant(grant).getID();
    channel.notifyWhenStateChanged(ConnectivityState.READY, () -> complain("has lost its connection"));
    begin(this::useKey);
    begin(() -> keepAlive(lease));
  }

  private interface Work {
    void run() throws InterruptedException, StatusException;
  }

  private interface Attempt {
    /// @return the error, or null after a success
    @Nullable String error() throws InterruptedException, StatusException;
  }

  private void begin(Work work) {
    threads.execute(
        () -> {
          try {
            work.run();
          } catch (InterruptedException | StatusException | RuntimeException e) {
            complain("has stopped after " + e);
          }
        });
  }

  private void complain(String what) {
    complaint.compareAndSet(null, "at second %.0f %s".formatted((System.nanoTime() - begunNanos) / 1e9, what));
  }

  private void step(String what, Attempt attempt) throws InterruptedException, StatusException {
    long begun = System.nanoTime();
    String lastError = "none";
    while (running || complaint.get() == null) {
      String error = attempt.error();
      lastError = error == null ? lastError : error;
      long nanos = System.nanoTime() - begun;
      longestStepNanos.accumulateAndGet(nanos, Math::max);
      if (nanos > STEP_LIMIT.toNanos()) {
        complain("has waited %.1f s for %s; last error: %s".formatted(nanos / 1e9, what, lastError));
      }
      if (error == null) {
        return;
      }
      Await.pause(PAUSE_NANOS);
    }
  }

  private void useKey() throws InterruptedException, StatusException {
    BlockingClientCall<WatchRequest, WatchResponse> watch = WatchGrpc.newBlockingV2Stub(channel).watch();
    watch.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(key)).build());
    step("its watch", () -> readEvents(watch) ? null : "no response");
    RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
    while (running) {
      step("a put", this::put);
      step("an event", () -> awaitEvent(watch));
      step("a get", () -> history.range(number, channel, get, ATTEMPT_MILLIS) == null ? history.error(number) : null);
      Await.pause(PAUSE_NANOS);
    }
  }

  private @Nullable String put() {
    PutRequest put = PutRequest.newBuilder().setKey(key).setValue(history.freshValue(number)).build();
    Answer answer = history.put(number, channel, put, ATTEMPT_MILLIS);
    if (!(answer instanceof Answer.Put done)) {
      return history.error(number);
    }
    writtenRevision = done.revision();
    return null;
  }

  private @Nullable String awaitEvent(BlockingClientCall<WatchRequest, WatchResponse> watch)
      throws InterruptedException, StatusException {
    while (watchedRevision < writtenRevision) {
      if (!readEvents(watch)) {
        return "no response";
      }
    }
    return null;
  }

  /// @return whether a response has come
  private boolean readEvents(BlockingClientCall<WatchRequest, WatchResponse> watch)
      throws InterruptedException, StatusException {
    try {
      WatchResponse response = watch.read(1, TimeUnit.SECONDS);
      if (response == null || response.getCanceled()) {
        throw new IllegalStateException("the end of its watch: " + response);
      }
      for (Event event : response.getEventsList()) {
        if (event.getKv().getVersion() != ++watchedVersion) {
          complain("has got version " + event.getKv().getVersion() + " of its key in place of " + watchedVersion);
        }
        watchedRevision = event.getKv().getModRevision();
      }
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  private void keepAlive(long lease) throws InterruptedException, StatusException {
    while (running) {
      step("a renewal", () -> renew(lease));
      Await.pause(RENEWAL_PAUSE_NANOS);
    }
  }

  /// Uses one stream until a renewal fails.
  private @Nullable String renew(long lease) throws InterruptedException {
    var stream = renewals == null ? LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive() : renewals;
    renewals = null;
    try {
      stream.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      LeaseKeepAliveResponse response = stream.read(ATTEMPT_MILLIS, TimeUnit.MILLISECONDS);
      if (response == null) {
        return "the stream has ended";
      }
      if (response.getTTL() <= 0) {
        complain("has lost its lease");
      }
      renewals = stream;
      return null;
    } catch (StatusException | TimeoutException e) {
      stream.cancel("failed", null);
      return e.toString();
    }
  }

  /// Lets the steps in progress end.
  void finish() {
    running = false;
    threads.close();
  }

  /// The first way in which the client was not served.
  Optional<String> complaint() {
    return Optional.ofNullable(complaint.get()).map(what -> "the well-behaved client of " + member + " " + what);
  }

  long longestStepNanos() {
    return longestStepNanos.get();
  }

  @Override
  public void close() {
    complain("was closed");
    channel.shutdownNow();
    finish();
  }
}
