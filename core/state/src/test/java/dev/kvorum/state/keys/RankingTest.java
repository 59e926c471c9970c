package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.state.keys.RangeOptions.SortOrder;
import dev.kvorum.state.keys.RangeOptions.SortTarget;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RankingTest {
  private static final int KEYS = 60;

  @TempDir Path directory;

  @SeededTest
  void theIndexChoosesWhatASortOfAllRecordsChooses(long seed) throws IOException {
    Random random = new Random(seed);
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      long revision = 0;
      for (int step = 0; step < 400; step++) {
        String key = "key" + random.nextInt(KEYS);
        revision = random.nextInt(6) == 0 ? rig.delete(key) : rig.put(key, "value" + step);
        if (step == 300) {
          rig.commit();
        }
      }
      try (KvView view = rig.store.view()) {
        for (int round = 0; round < 2_000; round++) {
          check(view, options(random, revision));
        }
      }
    }
  }

  private static RangeOptions options(Random random, long revision) {
    LongSupplier sometimes = () -> random.nextInt(4) == 0 ? 1 + random.nextLong(revision) : 0;
    return RangeOptions.LATEST
        .at(sometimes.getAsLong())
        .sorted(SortTarget.values()[random.nextInt(4)], random.nextBoolean() ? SortOrder.ASCEND : SortOrder.DESCEND)
        .limit(random.nextInt(1 + random.nextInt(KEYS)))
        .keysOnly(random.nextBoolean())
        .modified(sometimes.getAsLong(), sometimes.getAsLong())
        .created(sometimes.getAsLong(), sometimes.getAsLong());
  }

  private static void check(KvView view, RangeOptions options) throws IOException {
    byte[][] all =
        view.range(KeyRange.all(), RangeOptions.LATEST.at(options.revision()).keysOnly(options.keysOnly())).kvs();
    List<byte[]> passing =
        Arrays.stream(all)
            .map(StoredKv::decode)
            .filter(kv -> options.passes(kv.modRevision(), kv.createRevision()))
            .sorted(options.order() == SortOrder.DESCEND ? ascending(options).reversed() : ascending(options))
            .map(StoredKv::record)
            .toList();
    long limit = options.limit() == 0 ? KEYS : options.limit();

    RangeResult result = view.range(KeyRange.all(), options);

    assertThat(result.kvs()).as("%s", options).isDeepEqualTo(passing.stream().limit(limit).toArray(byte[][]::new));
    assertThat(result.more()).as("%s", options).isEqualTo(passing.size() > limit);
    assertThat(result.count()).as("%s", options).isEqualTo(all.length);
  }

  private static Comparator<StoredKv> ascending(RangeOptions options) {
    return switch (options.target()) {
      case VERSION -> Comparator.comparingLong(StoredKv::version);
      case CREATE -> Comparator.comparingLong(StoredKv::createRevision);
      case MOD -> Comparator.comparingLong(StoredKv::modRevision);
      case KEY, VALUE -> StoredKv::compareKey;
    };
  }

  @Test
  void theLastKeyByRevisionReadsTwoRecords() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      for (int key = 0; key < 1_000; key++) {
        rig.put("key" + key, "v".repeat(1_000));
      }
      rig.commit();
      RangeOptions last = RangeOptions.LATEST.sorted(SortTarget.MOD, SortOrder.DESCEND).limit(1);

      try (KvView view = rig.store.view()) {
        RangeResult result = Objects.requireNonNull(view.rangeWithin(KeyRange.all(), last, 2_100));

        assertThat(StoredKv.decode(result.kvs()[0]).key().toUtf8()).isEqualTo("key999");
        assertThat(view.rankedLengths(KeyRange.all(), last)).hasSize(2).contains(result.kvs()[0].length);
        assertThat(view.rangeWithin(KeyRange.all(), last.limit(0), 2_100)).isNull();
      }
    }
  }
}
