package dev.kvorum.member.quota;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.reserve.Purpose;
import dev.kvorum.testing.SeededTest;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

class ReserveTest {
  private static final long LIMIT = 100;
  private static final long SIZE = 160;

  /// Each member sees the deletions and the writes of the others, and could take them for a reason to renew its
  /// reserve.
  @SeededTest
  void membersThatTakeTurnsAddAtMostOneReserveEach(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 200; round++) {
      List<Reserve> members = Stream.generate(() -> new Reserve(SIZE)).limit(1 + random.nextInt(5)).toList();
      long start = random.nextLong(LIMIT, 3 * LIMIT);
      long used = start;
      for (int step = 0; step < 5_000; step++) {
        Reserve member = members.get(random.nextInt(members.size()));
        long growth = random.nextLong(1, 41);
        member.observe(LIMIT, used, used + (random.nextInt(8) == 0 ? random.nextInt(500) : 0));
        if (random.nextInt(6) == 0) {
          used = Math.max(0, used - random.nextInt(1 << random.nextInt(9)));
        } else if (member.admits(growth, Purpose.values()[random.nextInt(Purpose.values().length)])) {
          member.spend(growth);
          used += growth;
        }
        assertThat(used).isLessThanOrEqualTo(start + members.size() * SIZE);
      }
    }
  }
}
