package dev.kvorum.bench;

import java.io.IOException;
import java.util.List;

/// The puts of the [Healing] benchmark. They go to the leader.
final class HealingLoad {
  static final int BURST_PUTS = 30_000;

  private static final int VALUE_BYTES = 256;
  private static final int UPDATED_KEYS = 10_000;
  private static final int BURST_SECONDS_MAX = 120;

  /// Longer than the commit interval of the backend.
  private static final long COMMIT_MILLIS = 150;

  private HealingLoad() {}

  /// Starts the members, and writes new keys until the database has at least this size.
  static void startAndFill(Cluster cluster, List<String> flags, int megabytes)
      throws IOException, InterruptedException {
    cluster.members().forEach(member -> member.addFlags(flags));
    cluster.start();
    for (int key = 0; Cluster.status(cluster.leader()).getDbSizeInUse() < megabytes * 1e6; key += BURST_PUTS) {
      burst(cluster, key);
    }
  }

  /// Sends [#BURST_PUTS] puts as 100x10, and gives the backend time to write the last ones.
  static void burst(Cluster cluster, int firstKey) throws IOException, InterruptedException {
    Template put = Template.put(Keys.REGISTRY, VALUE_BYTES);
    Batch.run(
        cluster.endpoint(),
        100,
        10,
        BURST_PUTS,
        BURST_SECONDS_MAX,
        index -> {
          put.setKey(firstKey + index);
          return put;
        });
    Thread.sleep(COMMIT_MILLIS);
  }

  static SteadyPuts steady(Cluster cluster, int perSecond) throws IOException {
    Template put = Template.put(Keys.REGISTRY, VALUE_BYTES);
    return new SteadyPuts(cluster.port(), 10, perSecond, put, random -> random.nextInt(UPDATED_KEYS));
  }
}
