package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.testing.SeededTest;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;

class LeaseKeysTest {
  /// Drawn from few, so that ends of spans meet keys.
  private static Bytes key(SplittableRandom random) {
    byte[] key = new byte[1 + random.nextInt(2)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) ('a' + random.nextInt(6));
    }
    return Bytes.wrap(key);
  }

  @SeededTest
  void spansHoldAllKeysOfALeaseWhenTheyHoldEach(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int within = 0;
    for (int round = 0; round < 2_000; round++) {
      LeaseKeys keys = new LeaseKeys();
      TreeSet<Bytes> own = new TreeSet<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        own.add(key(random));
      }
      own.forEach(key -> keys.add(7, key.array()));
      List.of(6, 8).forEach(other -> keys.add(other, key(random).array()));
      KeySpans spans = new KeySpans();
      for (int i = random.nextInt(4); i > 0; i--) {
        Bytes end = random.nextInt(4) == 0 ? Bytes.wrap(new byte[1]) : key(random);
        spans.add(KeyRange.decode(key(random), random.nextInt(4) == 0 ? Bytes.EMPTY : end));
      }
      boolean all = own.stream().allMatch(spans::contains);
      within += all && !own.isEmpty() ? 1 : 0;
      assertThat(keys.allIn(7, spans)).as("kvorum.seed=%d, round %d: %s", seed, round, own).isEqualTo(all);
    }
    assertThat(within).isGreaterThan(100);
  }
}
