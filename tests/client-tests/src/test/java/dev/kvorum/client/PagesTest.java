package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.SeededTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PagesTest {
  private static final Get ALL = Get.prefix("p/");

  private final Kvorum server = Kvorum.start();
  private final Keys keys = server.client().keys();

  @AfterEach
  void stop() {
    server.close();
  }

  private void fill(int count, int valueBytes) {
    fill(IntStream.range(0, count).mapToObj(i -> Bytes.of("p/" + (100_000 + i))).toList(), valueBytes);
  }

  private void fill(List<Bytes> names, int valueBytes) {
    Bytes value = Bytes.of(new byte[valueBytes]);
    names.stream()
        .<Operation<?>>map(name -> Put.of(name, value))
        .gather(Gatherers.windowFixed(valueBytes > 1_000 ? 1 : 128))
        .forEach(puts -> keys.run(new Txn(List.of(), puts, List.of())));
  }

  private static List<KeyValue> joined(Iterable<GetResult> pages) {
    List<KeyValue> all = new ArrayList<>();
    pages.forEach(page -> all.addAll(page.keyValues()));
    return all;
  }

  @Test
  void laterPagesIgnoreLaterWrites() {
    Iterator<GetResult> pages = keys.pages(ALL, 2).iterator();
    fill(4, 1);
    GetResult whole = keys.run(ALL);
    assertThat(pages.next()).isEqualTo(new GetResult(whole.revision(), whole.keyValues().subList(0, 2), 4, true));
    keys.delete(ALL.range());
    keys.put("p/new", "");
    assertThat(pages.next()).isEqualTo(new GetResult(whole.revision(), whole.keyValues().subList(2, 4), 4, false));
    assertThat(pages).isExhausted();
    assertThat(keys.pages(ALL.atRevision(whole.revision()), 9)).containsExactly(whole);
  }

  @Test
  void pagesHaveTheKeysOfOneRequestWithTheSameOptions() {
    fill(300, 1);
    for (Get get : List.of(ALL.limit(150), ALL.only(Get.Detail.KEYS), ALL.within(new Get.Window(3, 3, 0, 0)))) {
      assertThat(joined(keys.pages(get, 70))).isNotEmpty().isEqualTo(keys.run(get).keyValues());
    }
    for (Get get : List.of(ALL.only(Get.Detail.COUNT), Get.prefix("none"), Get.of("p/100001"), ALL.limit(1))) {
      assertThat(keys.pages(get, 1)).containsExactly(keys.run(get));
    }
  }

  @SeededTest
  void noKeyOfALargeRangeIsMissedOrRepeated(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Set<Bytes> names = new TreeSet<>();
    while (names.size() < 7_000) {
      byte[] name = new byte[random.nextInt(1, 10)];
      for (int i = 0; i < name.length; i++) {
        name[i] = (byte) random.nextInt(-2, 2);
      }
      names.add(Bytes.of(name));
    }
    List<Bytes> sorted = List.copyOf(names);
    fill(sorted, 1);
    for (KeyRange range : List.of(KeyRange.all(), KeyRange.between(sorted.get(99), sorted.get(6_500)))) {
      assertThat(joined(keys.pages(Get.of(range), random.nextInt(20, 300)))).isEqualTo(keys.get(range).keyValues());
    }
  }

  @Test
  void theServerDoesNotCountTheWholeRemainderForEachPage() {
    fill(20_000, 1);
    AtomicLong counted = new AtomicLong();
    try (Etcd etcd = InterceptedCalls.connect(
        server, (method, request, response) -> counted.addAndGet(RangeResponse.parseFrom(response).getCount()))) {
      List<Integer> sizes = new ArrayList<>();
      etcd.keys().pages(ALL, 100).forEach(page -> sizes.add(page.keyValues().size()));
      assertThat(sizes).hasSize(200).containsOnly(100);
    }
    long remainders = 200 * 20_000 / 2;
    assertThat(counted.get()).isLessThan(remainders / 4);
  }

  @Test
  void aCompactionBetweenPagesIsAnError() {
    fill(4, 1);
    Iterator<GetResult> pages = keys.pages(ALL, 2).iterator();
    pages.next();
    keys.compact(keys.put("other", "").revision(), true);
    assertThat(assertThrows(NotDoneException.class, pages::next).error()).isEqualTo(EtcdError.COMPACTED);
  }

  @Test
  void largeValuesEndAPageEarly() {
    fill(140, 70_000);
    assertThat(keys.pages(ALL, 1_000)).extracting(page -> page.keyValues().size()).containsExactly(128, 12);
  }

  @Test
  void requestsShrinkUntilTheResponseFitsTheMessageLimit() {
    fill(50, 1_000);
    ClusterSettings small = ClusterSettings.of(List.of(Endpoints.of(server))).withMessageLimits(5_000, 5_000);
    try (Etcd etcd = Etcd.over(new Cluster(small), Duration.ofSeconds(60))) {
      assertThat(joined(etcd.keys().pages(ALL, 40))).isEqualTo(keys.run(ALL).keyValues());
      fill(1, 6_000);
      assertThatThrownBy(() -> joined(etcd.keys().pages(ALL, 40))).hasMessageContaining("larger than max");
    }
  }

  @Test
  void aMemberThatLagsGetsALinearizableRead() {
    fill(4, 1);
    try (Etcd etcd = InterceptedCalls.connect(server, (method, request, response) -> {
      if (RangeRequest.parseFrom(request).getSerializable()) {
        ScriptedCalls.refusal(EtcdError.FUTURE_REV).end();
      }
    })) {
      assertThat(joined(etcd.keys().pages(ALL, 2))).hasSize(4);
    }
  }

  @Test
  void otherOrdersAndEmptyPagesAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> keys.pages(ALL, 0));
    assertThrows(IllegalArgumentException.class, () -> keys.pages(ALL.descending(), 1));
    assertThrows(IllegalArgumentException.class, () -> keys.pages(ALL.orderedBy(Get.Order.VALUE), 1));
  }
}
