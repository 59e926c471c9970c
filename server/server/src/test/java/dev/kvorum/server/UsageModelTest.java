package dev.kvorum.server;

import static dev.kvorum.server.InspectedServer.bytes;
import static dev.kvorum.server.InspectedServer.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.inspectpb.Child;
import dev.kvorum.api.inspectpb.KeyspaceGrpc;
import dev.kvorum.api.inspectpb.Sums;
import dev.kvorum.api.inspectpb.UsageRequest;
import dev.kvorum.api.inspectpb.UsageResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.testing.SeededTest;
import io.grpc.Channel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// The sums by prefix equal a count made by ranges, under random writes, compactions and restarts.
class UsageModelTest {
  private static final String ALPHABET = "aaab//\0\377";
  private static final int STEPS = 24;

  @TempDir Path directory;
  private Random random;
  @AutoClose private InspectedServer server;
  private Map<String, KeyValue> live = Map.of();
  private final List<Old> history = new ArrayList<>();
  private long revision;
  private long compacted;

  /// @param goneAt the first revision at which a compaction removes it
  private record Old(String key, long bytes, long goneAt) {}

  @BeforeEach
  void start(long seed) throws Exception {
    random = new Random(seed);
    server = new InspectedServer(directory);
  }

  @SeededTest
  void sumsEqualACountMadeByRanges() throws Exception {
    Map<String, String> rights = new TreeMap<>();
    for (int i = 0; i < 8; i++) {
      String start = key(4);
      rights.put(start, start + key(3));
    }
    server.addReader(rights);
    Predicate<String> isReadable =
        key -> rights.keySet().stream().anyMatch(at -> key.compareTo(at) >= 0 && key.compareTo(rights.get(at)) < 0);
    putRandomKeys(9_000); // several branches of the index, which keep their sums
    readRange();
    for (int step = 1; step <= STEPS; step++) {
      change();
      readRange();
      if (step == STEPS / 2) {
        server.close();
        server = new InspectedServer(directory);
      }
      for (String prefix : List.of("", key(3))) {
        compare(server.root, prefix, key -> true);
        compare(server.signIn("reader"), prefix, isReadable);
      }
    }
  }

  private String key(int lengthMax) {
    StringBuilder key = new StringBuilder();
    random.ints(1L + random.nextInt(lengthMax), 0, ALPHABET.length()).forEach(at -> key.append(ALPHABET.charAt(at)));
    return key.toString();
  }

  private void change() {
    int choice = random.nextInt(4);
    if (choice == 0) {
      String start = key(4);
      server.delete(start, start + key(2));
    } else if (choice == 1 && compacted < revision) {
      compacted = random.nextLong(compacted, revision) + 1;
      server.compact(compacted);
      history.removeIf(old -> old.goneAt() <= compacted);
    } else {
      putRandomKeys(random.nextBoolean() ? 2 : 500);
    }
  }

  private void putRandomKeys(int count) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : Stream.generate(() -> key(14)).limit(count).distinct().toList()) {
      int length = random.nextInt(2_000) == 0 ? 66_000 : random.nextInt(random.nextInt(10) == 0 ? 400 : 4);
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes(key)).setValue(bytes("v".repeat(length)));
    }
    server.kv().txn(txn.build());
  }

  /// What the previous range had, and this one has not, has become history.
  private void readRange() {
    RangeResponse all =
        server.kv().range(RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0")).build());
    Map<String, KeyValue> before = live;
    live = all.getKvsList().stream().collect(Collectors.toMap(kv -> text(kv.getKey()), kv -> kv));
    revision = all.getHeader().getRevision();
    before.forEach(
        (key, kv) -> {
          if (!kv.equals(live.get(key))) {
            history.add(new Old(key, size(kv), revision));
          }
          if (!live.containsKey(key)) {
            history.add(new Old(key, key.length(), revision + 1));
          }
        });
  }

  private static long size(KeyValue kv) {
    return (long) kv.getKey().size() + kv.getValue().size();
  }

  private static Sums plus(Sums a, Sums b) {
    return Sums.newBuilder()
        .setKeys(a.getKeys() + b.getKeys())
        .setLiveBytes(a.getLiveBytes() + b.getLiveBytes())
        .setHistoryBytes(a.getHistoryBytes() + b.getHistoryBytes())
        .build();
  }

  private List<Child> counted(String prefix, char delimiter, Predicate<String> isReadable) {
    Map<String, Child.Builder> children = new TreeMap<>();
    BiConsumer<String, Sums> add =
        (key, sums) -> {
          if (key.startsWith(prefix) && isReadable.test(key)) {
            int end = key.indexOf(delimiter, prefix.length()) + 1;
            String name = end == 0 ? key : key.substring(0, end);
            Child.Builder child = children.computeIfAbsent(name, none -> Child.newBuilder().setKey(bytes(name)));
            child.setIsPrefix(end > 0).setSums(plus(child.getSums(), sums));
          }
        };
    live.forEach((key, kv) -> add.accept(key, Sums.newBuilder().setKeys(1).setLiveBytes(size(kv)).build()));
    history.forEach(old -> add.accept(old.key(), Sums.newBuilder().setHistoryBytes(old.bytes()).build()));
    return children.values().stream().map(Child.Builder::build).toList();
  }

  private void compare(Channel user, String prefix, Predicate<String> isReadable) {
    char delimiter = ALPHABET.charAt(random.nextInt(ALPHABET.length()));
    List<Child> all = counted(prefix, delimiter, isReadable);
    UsageRequest.Builder request =
        UsageRequest.newBuilder()
            .setPrefix(bytes(prefix))
            .setDelimiter(bytes(String.valueOf(delimiter)))
            .setIncludeDeleted(random.nextBoolean())
            .setLimit(Math.clamp(all.size() / 3, 1, 1_000));
    List<Child> expected =
        all.stream().filter(child -> request.getIncludeDeleted() || child.getSums().getKeys() > 0).toList();
    var keyspace = KeyspaceGrpc.newBlockingStub(user);
    List<Child> listed = new ArrayList<>();
    do {
      UsageResponse page = keyspace.usage(request.build());
      assertThat(page.getTotal())
          .isEqualTo(all.stream().map(Child::getSums).reduce(Sums.getDefaultInstance(), UsageModelTest::plus));
      listed.addAll(page.getChildrenList());
      request.setStart(page.getNext());
    } while (!request.getStart().isEmpty());
    assertThat(listed).isEqualTo(expected);

    boolean isByKeys = random.nextBoolean();
    request.setOrder(isByKeys ? UsageRequest.Order.KEYS : UsageRequest.Order.BYTES);
    Comparator<Sums> bySize =
        Comparator.comparingLong(sums -> isByKeys ? sums.getKeys() : sums.getLiveBytes() + sums.getHistoryBytes());
    Stream<Child> largest = expected.stream().sorted(Comparator.comparing(Child::getSums, bySize.reversed()));
    assertThat(keyspace.usage(request.build()).getChildrenList()).isEqualTo(largest.limit(request.getLimit()).toList());
  }
}
