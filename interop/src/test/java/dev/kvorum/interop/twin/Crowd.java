package dev.kvorum.interop.twin;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.interop.twin.PressureOutcome.Tally;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.RigException;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The clients of a [Pressure] on one twin. They run in a Go driver of their own, which gets these commands in turn,
/// each with the load as JSON:
///
/// | Command | `ok` when | Text |
/// |---|---|---|
/// | `store` | the keys are stored | |
/// | `open-watches` | each watch exists or has failed | |
/// | `press` | each request has its outcome | a [Tally] |
/// | `end-watches` | each watch has got a last event or has failed | a [Tally] |
final class Crowd {
  /// The keys of the applications are below it.
  static final ByteString FIRST_KEY = ByteString.copyFromUtf8("~");

  /// The fault is in effect when the requests begin.
  private static final Duration HEAD_START = Duration.ofMillis(300);

  private static final Duration PROBE_LIMIT = Duration.ofSeconds(20);
  private static final Tally NOTHING = new Tally(0, 0, 0, Duration.ZERO, "");

  private final Pressure pressure;
  private final FaultyCluster cluster;
  private final Driver driver;
  private Tally requests = NOTHING;
  private Tally watches = NOTHING;
  private List<Integer> unresponsive = List.of();

  Crowd(Pressure pressure, FaultyCluster cluster, Driver driver) {
    this.pressure = pressure;
    this.cluster = cluster;
    this.driver = driver;
  }

  void store() {
    call("store");
  }

  void openWatches() {
    call("open-watches");
  }

  /// After [#openWatches]. Returns when the fault and the load are over, and the clients have gone.
  void pressDuring(Runnable fault) {
    CompletableFuture<?> inflicted = CompletableFuture.runAsync(fault, Thread.ofPlatform().daemon()::start);
    Await.pause(HEAD_START.toNanos());
    requests = Tally.parse(call("press"));
    inflicted.join();
    watches = Tally.parse(call("end-watches"));
    driver.close();
  }

  private String call(String verb) {
    CompletableFuture<String> reply = new CompletableFuture<>();
    driver.send(
        members().mapToObj(member -> cluster.node(member).clientUrl()).collect(Collectors.joining(",")),
        verb + " " + pressure.json(cluster.routeUrl()),
        (outcome, text) -> {
          if (outcome.equals("ok")) {
            reply.complete(text);
          } else {
            reply.completeExceptionally(new RigException("the crowd cannot " + verb + ": " + text));
          }
        });
    Await.until("the crowd answers " + verb, reply::isDone);
    return reply.join();
  }

  /// Each member must take a value of 1 MB and return it. That fails, too, if the load has left its memory charged.
  void probeMembers() {
    unresponsive = members().filter(member -> !serves(cluster.node(member))).boxed().toList();
  }

  private static boolean serves(Node node) {
    ByteString value = ByteString.copyFrom(new byte[1_000_000]);
    PutRequest put = PutRequest.newBuilder().setKey(FIRST_KEY).setValue(value).build();
    BooleanSupplier isLate = Twin.after(PROBE_LIMIT);
    while (!node.hasEnded() && !isLate.getAsBoolean()) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel()).withDeadlineAfter(5, TimeUnit.SECONDS);
      try {
        return kv.put(put).hasHeader() && kv.range(RangeRequest.newBuilder().setKey(FIRST_KEY).build()).getCount() == 1;
      } catch (StatusRuntimeException e) {
        Await.pause(Load.TICK.toNanos());
      }
    }
    return false;
  }

  /// After [#probeMembers].
  PressureOutcome outcome() {
    return new PressureOutcome(requests, watches, cluster.peakBytes(), unresponsive);
  }

  private static IntStream members() {
    return IntStream.range(0, FaultyCluster.MEMBERS);
  }
}
