package dev.kvorum.bench.kubernetes;

import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.load.KeyScan;
import java.io.IOException;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Compares the stored keys of one resource with the acknowledged writes. It leaves out slots whose state is unknown.
final class KubeComparison implements Consumer<KeyValue> {
  private static final int PAGE_KEYS = 500;

  private final KubeObjects objects;
  private final BitSet found = new BitSet();
  private long wrong;

  KubeComparison(KubeObjects objects) {
    this.objects = objects;
  }

  /// Reads all objects from a member, and returns the sum of their [#differences].
  static long differences(KubeStore store, Endpoint member) throws IOException {
    long differences = 0;
    for (KubeResource resource : KubeResource.values()) {
      KubeComparison comparison = new KubeComparison(store.of(resource));
      KeyScan.forEach(member, KubeRequests.all(resource.prefix()).setLimit(PAGE_KEYS).build(), comparison);
      differences += comparison.differences();
    }
    return differences;
  }

  @Override
  public void accept(KeyValue stored) {
    int slot = KubeResource.slotOf(stored.getKey());
    found.set(slot);
    if (slot >= objects.count() || (!objects.isTaken(slot) && !objects.isLastWrite(slot, stored))) {
      wrong++;
    }
  }

  /// The keys that are missing, differ or should not exist.
  long differences() {
    IntStream known = IntStream.range(0, objects.count()).filter(slot -> !objects.isTaken(slot));
    return wrong + known.filter(slot -> !found.get(slot)).count();
  }
}
