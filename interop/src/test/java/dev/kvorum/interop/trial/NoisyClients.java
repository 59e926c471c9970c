package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Stall;
import dev.kvorum.rig.StalledClients;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Clients that stall or flood one member for a while.
final class NoisyClients implements AutoCloseable {
  private static final int LARGE_KEYS = 8;
  private static final int LARGE_VALUE_BYTES = 1_000_000;
  private static final int STALLED_GROUPS = 2;
  private static final int STALLED_PER_GROUP = 60;
  private static final int FLOOD_CALLS = 500;
  /// Limits the disk space and the time of a round on a fast machine.
  private static final int FLOOD_PUTS_MAX = 40_000;

  private final ClientThreads threads = new ClientThreads();
  private final List<Runnable> closes = new ArrayList<>();
  private final String description;

  /// Writes what the stalled ranges read.
  static void prepare(Node node) {
    for (int key = 0; key < LARGE_KEYS; key++) {
      node.put(StalledClients.PREFIX + key, LARGE_VALUE_BYTES);
    }
  }

  /// Half of the noise goes to the steady member.
  NoisyClients(EnduranceCluster members, SplittableRandom random) {
    Node drawn = members.nodes().get(random.nextInt(members.nodes().size()));
    Node node = random.nextBoolean() ? members.steady() : drawn;
    description = (random.nextBoolean() ? stall(node, random) : flood(node)) + " at " + node.name();
  }

  private String stall(Node node, SplittableRandom random) {
    List<Stall> stalls = new ArrayList<>();
    for (int i = 0; i < STALLED_GROUPS; i++) {
      stalls.add(Stall.values()[random.nextInt(Stall.values().length)]);
      closes.add(
          new StalledClients(node.clientPort(), node.token(), stalls.getLast(), STALLED_PER_GROUP, random.nextBoolean())
              ::close);
    }
    threads.repeat("events", Duration.ofMillis(200), () -> node.put(StalledClients.PREFIX + "events", 100_000));
    return "stalled " + stalls;
  }

  /// Half of the keys exceed the quota.
  private String flood(Node node) {
    ManagedChannel connection = node.clientPort().connect();
    closes.add(connection::shutdownNow);
    Metadata headers = new Metadata();
    headers.put(Node.TOKEN, node.token());
    var stub = KVGrpc.newFutureStub(connection).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    Semaphore calls = new Semaphore(FLOOD_CALLS);
    AtomicInteger sent = new AtomicInteger();
    threads.repeat(
        "floods",
        Duration.ZERO,
        () -> {
          if (calls.tryAcquire(100, TimeUnit.MILLISECONDS) && sent.get() < FLOOD_PUTS_MAX) {
            String key = EnduranceCluster.FLOOD_PREFIX + sent.getAndIncrement() % (2 * EnduranceCluster.FLOOD_KEYS_MAX);
            stub.put(request(key, 100)).addListener(calls::release, Runnable::run);
          }
        });
    return "a flood";
  }

  private static PutRequest request(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  @Override
  public void close() {
    threads.finish();
    closes.forEach(Runnable::run);
  }

  @Override
  public String toString() {
    return description;
  }
}
