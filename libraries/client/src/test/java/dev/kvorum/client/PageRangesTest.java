package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.SeededTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The work that [Keys#pages] causes in etcd, which counts the whole range of each request.
class PageRangesTest {
  /// Fails unless the pages have exactly the `expected` keys.
  private static CountingServer read(List<Bytes> stored, KeyRange range, int pageSize, List<Bytes> expected) {
    CountingServer server = new CountingServer(stored);
    Keys keys = new Keys(new Requests(server, new ManualTimer(), Duration.ofSeconds(10)));
    List<Bytes> read = new ArrayList<>();
    for (GetResult page : keys.pages(Get.of(range), pageSize)) {
      assertThat(page.keyValues().size()).isEqualTo(Math.min(pageSize, expected.size() - read.size()));
      page.keyValues().forEach(found -> read.add(found.key()));
      assertThat(page.more()).isEqualTo(read.size() < expected.size());
    }
    assertThat(read.equals(expected)).as("the keys are the expected ones").isTrue();
    return server;
  }

  /// A request of the whole remainder for each page would count each key 50 times.
  @ParameterizedTest
  @EnumSource
  void eachKeyIsCountedOnlyAFewTimes(KeyShape shape) {
    List<Bytes> keys = shape.keys(100_000);
    CountingServer server = read(keys, KeyRange.all(), 1_000, keys);
    assertThat(server.counted()).isLessThan(8L * keys.size());
    assertThat(server.requests()).isLessThan(4L * keys.size() / 1_000);
  }

  @Test
  void aSmallRangeTakesOneRequestForEachPage() {
    List<Bytes> keys = KeyShape.UUIDS.keys(4_000);
    assertThat(read(keys, KeyRange.all(), 100, keys).requests()).isEqualTo(40);
  }

  /// Many of these keys are the end of a block, or the prefix of another key.
  @SeededTest
  void noKeyIsMissedOrRepeated(long seed) {
    Random random = new Random(seed);
    byte[] edges = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff};
    TreeSet<Bytes> names = new TreeSet<>();
    while (names.size() < 20_000) {
      byte[] name = new byte[random.nextInt(1, 12)];
      for (int i = 0; i < name.length; i++) {
        name[i] = edges[random.nextInt(edges.length)];
      }
      names.add(Bytes.of(name));
    }
    List<Bytes> keys = List.copyOf(names);
    List<Bytes> middle = keys.subList(random.nextInt(5_000), random.nextInt(15_000, 19_999));
    KeyRange range = KeyRange.between(middle.get(0), names.higher(middle.get(middle.size() - 1)));
    for (int pageSize : new int[] {1, random.nextInt(2, 3_000)}) {
      read(keys, KeyRange.all(), pageSize, keys);
      read(keys, range, pageSize, middle);
    }
  }
}
