package dev.kvorum.bench.kubernetes;

import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.load.Batch;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.MeasuredCluster;
import java.io.IOException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// All objects of a simulated Kubernetes cluster. It changes the database only while no [KubeLoad] runs.
final class KubeStore {
  private static final int TXN_BYTES_MAX = 100_000;
  private static final int TXN_PUTS_MAX = 100;
  private static final long WORK_SECONDS_MAX = MeasuredCluster.WORK_LIMIT.toSeconds();

  private final Map<KubeResource, KubeObjects> objects = new EnumMap<>(KubeResource.class);

  /// @param podDivisor of the recorded sizes of pods
  KubeStore(int podDivisor) {
    for (KubeResource resource : KubeResource.values()) {
      objects.put(resource, new KubeObjects(resource, resource == KubeResource.PODS ? podDivisor : 1));
    }
  }

  KubeObjects of(KubeResource resource) {
    return Objects.requireNonNull(objects.get(resource));
  }

  /// The size of the values of one node's objects.
  static long bytesPerNode() {
    return Stream.of(KubeResource.values()).mapToLong(each -> (long) each.perNode() * each.meanBytes()).sum();
  }

  /// Writes the objects of so many nodes into an empty database.
  void fill(Endpoint member, int nodes) throws IOException {
    for (KubeObjects each : objects.values()) {
      growTo(member, each, nodes * each.resource().perNode());
    }
  }

  private static void growTo(Endpoint member, KubeObjects objects, int count) throws IOException {
    int first = objects.count();
    objects.growTo(count);
    put(member, objects, IntStream.range(first, count).toArray());
  }

  /// Adds pods until there are so many.
  void growPodsTo(Endpoint member, int count) throws IOException {
    growTo(member, of(KubeResource.PODS), count);
  }

  /// Writes one pod in `stride` again, except those whose state is unknown.
  void overwritePods(Endpoint member, int stride) throws IOException {
    KubeObjects pods = of(KubeResource.PODS);
    IntStream slots = IntStream.iterate(0, slot -> slot < pods.count(), slot -> slot + stride);
    put(member, pods, slots.filter(slot -> !pods.isTaken(slot)).toArray());
  }

  private static void put(Endpoint member, KubeObjects objects, int[] slots) throws IOException {
    int each = Math.min(TXN_BYTES_MAX / objects.meanBytes(), TXN_PUTS_MAX);
    IntFunction<int[]> slotsOf =
        index -> Arrays.copyOfRange(slots, index * each, Math.min(slots.length, (index + 1) * each));
    Batch.Answers answers =
        (index, revision) -> {
          for (int slot : slotsOf.apply(index)) {
            objects.setRevision(slot, revision);
            objects.release(slot);
          }
        };
    int calls = Math.ceilDiv(slots.length, each);
    Batch.run(member, 4, 4, calls, WORK_SECONDS_MAX, index -> txn(objects, slotsOf.apply(index)), answers);
  }

  private static Template txn(KubeObjects objects, int[] slots) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int slot : slots) {
      txn.addSuccess(KubeRequests.put(objects.key(slot), objects.newValue(slot, objects.bytes(slot), 0), 0));
    }
    return Template.fixed(Template.TXN, txn.build());
  }
}
