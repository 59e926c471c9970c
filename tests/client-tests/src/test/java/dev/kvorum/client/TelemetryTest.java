package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.client.ClientListener.Outcome;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.Ports;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TelemetryTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final java.util.logging.Logger logger = java.util.logging.Logger.getLogger("dev.kvorum.client");
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final BlockingQueue<ClientListener.CompletedRequest> completed = new LinkedBlockingQueue<>();
  private final ManualTimer time = new ManualTimer();
  private final ScriptedCalls calls = new ScriptedCalls();
  private final ClientOptions options = ClientOptions.defaults().listener(new ClientListener() {
    @Override
    public void onRequest(CompletedRequest request) {
      completed.add(request);
    }

    @Override
    public void onConnected(String endpoint) {
      events.add("up " + endpoint);
    }

    @Override
    public void onDisconnected(String endpoint, String reason) {
      events.add("down " + endpoint);
    }

    @Override
    public void onLeaseChanged(long id, Lease.Hold hold) {
      events.add(id + " " + hold);
    }
  });

  /// Clients of other tests use the same logger, so only lines that contain `subject` are kept.
  private void captureLog(String subject) {
    logger.setFilter((LogRecord line) ->
        !(line.getMessage().contains(subject) && lines.add(line.getLevel().getName() + " " + line.getMessage())));
  }

  @AfterEach
  void restoreLog() {
    logger.setFilter(null);
    logger.setLevel(null);
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(1, TimeUnit.MINUTES), "nothing came");
  }

  private Requests requests(ClientOptions used) {
    return new Requests(calls, time, MINUTE, used.telemetry(time));
  }

  @Test
  void eachRequestIsReportedOnceWithItsOutcome() throws Exception {
    captureLog("retrying etcdserverpb.KV/Put");
    logger.setLevel(java.util.logging.Level.FINE);
    Keys keys = new Keys(requests(options));
    calls.then(
        ScriptedCalls.failure(ScriptedCalls.UNSENT), ScriptedCalls.answer(2),
        ScriptedCalls.failure(ScriptedCalls.LOST), ScriptedCalls.refusal(EtcdError.PERMISSION_DENIED));
    for (int i = 0; i < 3; i++) {
      keys.submit(Put.of("key", "secret"));
      time.advance(Duration.ofSeconds(1));
    }
    String put = "etcdserverpb.KV/Put";
    ClientListener.CompletedRequest retried = next(completed);
    assertThat(retried.duration()).isBetween(Duration.ofMillis(25), Duration.ofMillis(50));
    assertThat(List.of(retried, next(completed), next(completed))).containsExactly(
        new ClientListener.CompletedRequest(put, Outcome.DONE, GrpcCode.OK, 2, retried.duration()),
        new ClientListener.CompletedRequest(put, Outcome.UNKNOWN, GrpcCode.UNAVAILABLE, 1, Duration.ZERO),
        new ClientListener.CompletedRequest(put, Outcome.NOT_DONE, GrpcCode.PERMISSION_DENIED, 1, Duration.ZERO));
    assertThat(next(lines)).isEqualTo("FINE retrying etcdserverpb.KV/Put after: connection refused");
  }

  @Test
  void anOutageIsLoggedOnceAndWithoutThePassword() throws Exception {
    CountDownLatch failures = new CountDownLatch(2);
    ClientOptions counting = options.listener(new ClientListener() {
      @Override
      public void onConnectFailed(String endpoint, String reason) {
        failures.countDown();
      }
    });
    String url = "http://127.0.0.1:" + Ports.reserve();
    captureLog(url);
    try (Kvorum server = Kvorum.builder().listenClientUrls(url).advertiseClientUrls(url).start();
        Etcd etcd = Etcd.connect(Settings.of(url.replace("//", "//user:secret@")), counting)) {
      etcd.keys().put("key", "");
      server.members().getFirst().kill();
      assertThat(failures.await(1, TimeUnit.MINUTES)).isTrue();
      server.members().getFirst().restart();
      assertThat(next(lines)).startsWith("WARNING ").doesNotContain("secret");
      assertThat(next(lines)).isEqualTo("INFO connected to " + url);
    }
    assertThat(List.of(next(events), next(events), next(events), next(events)))
        .containsExactly("up " + url, "down " + url, "up " + url, "down " + url);
  }

  @Test
  void doubtAndLossOfALeaseAreReportedButNotItsRelease() throws Exception {
    captureLog("lease 7 ");
    Requests requests = requests(options);
    new Lease(requests, 7, MINUTE.toNanos(), time.nanos()).abandon();
    Lease lease = new Lease(requests, 7, MINUTE.toNanos(), time.nanos());
    calls.then(ScriptedCalls.failure(ScriptedCalls.UNSENT));
    time.advance(MINUTE);
    calls.then(ScriptedCalls.refusal(EtcdError.LEASE_NOT_FOUND));
    time.advance(MINUTE);
    assertThat(lease.hold()).isEqualTo(Lease.Hold.LOST);
    assertThat(List.of(next(events), next(events))).containsExactly("7 DOUBTFUL", "7 LOST");
    assertThat(next(lines)).isEqualTo("WARNING lease 7 was not renewed in time, and may have expired");
    assertThat(next(lines)).isEqualTo("WARNING lease 7 has expired or was revoked");
  }

  @Test
  void aListenerThatBlocksAndThrowsStopsNeitherRequestsNorLeases() throws Exception {
    captureLog("the listener");
    Semaphore gate = new Semaphore(0);
    Requests requests = requests(ClientOptions.defaults().listener(new ClientListener() {
      @Override
      public void onLeaseChanged(long id, Lease.Hold hold) {
        events.add(hold.name());
        if (hold == Lease.Hold.DOUBTFUL) {
          gate.acquireUninterruptibly();
          throw new AssertionError("a bug of the listener");
        }
      }

      @Override
      public void onEventsDropped(long count) {
        events.add("dropped " + count);
      }
    }));
    Lease lease = new Lease(requests, 8, MINUTE.toNanos(), time.nanos());
    calls.then(() -> LeaseKeepAliveResponse.newBuilder().setTTL(60).build().toByteArray());
    time.stall(MINUTE);
    assertThat(next(events)).isEqualTo("DOUBTFUL");
    time.advance(Duration.ofHours(1));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
    calls.then(ScriptedCalls.answer(2));
    for (int i = 0; i < EventQueue.EVENTS_MAX + 4; i++) {
      new Keys(requests).put("key", "");
    }
    gate.release();
    assertThat(List.of(next(events), next(events))).containsExactly("dropped 5", "SURE");
    assertThat(next(lines)).endsWith("has failed");
    assertThat(next(lines)).endsWith("has missed 5 events");
  }

  @Test
  void aFloodIsCountedAndControlCharactersAreEscaped() throws Exception {
    captureLog("flood");
    ClientLog log = new ClientLog(time);
    for (int i = 0; i < 1_000; i++) {
      log.add(ClientLog.Topic.LEASE_LOST, "flood\033[2J", null);
    }
    time.advance(MINUTE);
    log.add(ClientLog.Topic.LEASE_LOST, "after\nthe flood", null);
    for (int i = 0; i < ClientLog.MESSAGES_PER_MINUTE; i++) {
      assertThat(next(lines)).isEqualTo("WARNING flood\\u001b[2J");
    }
    assertThat(next(lines)).startsWith("WARNING omitted 990 messages");
    assertThat(next(lines)).startsWith("WARNING after").hasLineCount(1);
  }
}
