package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest.FilterType;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Watchers of a request that changes more keys than are held as events hear of it as of any other.
class WatchLargeRevisionTest {
  private static final int KEYS = 3_000;
  private static final String VALUE = "v".repeat(2_000);

  @TempDir Path directory;
  @AutoClose private LiveMember live;
  private long before;

  @BeforeEach
  void start() throws Exception {
    MemberConfig config =
        LiveMember.config(directory)
            .withRequests(requests -> requests.withBytesMax(128 * 1024).withTxnOperationsMax(KEYS));
    live = LiveMember.start(config);
    for (int i = 0; i < KEYS; i += 50) {
      List<Request.Op> puts = new ArrayList<>();
      for (int j = i; j < i + 50; j++) {
        puts.add(Request.Put.of(Bytes.utf8(key(j)), Bytes.utf8(VALUE)));
      }
      Request.Txn txn = new Request.Txn(List.of(), puts, List.of());
      LiveMember.ask(reply -> live.member.kv().txn(txn, Caller.LOCAL, reply));
    }
    before = live.put("z", "");
  }

  private static String key(int i) {
    return "a%04d".formatted(i);
  }

  private void deleteAll() throws Exception {
    Request.DeleteRange all = Request.DeleteRange.of(Bytes.utf8("a"), Bytes.utf8("b"));
    LiveMember.ask(reply -> live.member.kv().deleteRange(all, Caller.LOCAL, reply));
  }

  private static WatchCreateRequest.Builder on(String from, String to) {
    return WatchCreateRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(to));
  }

  /// All responses with events, until one has the put that follows the deletion.
  private static List<WatchResponse> untilThePut(TestWatch watch) throws Exception {
    List<WatchResponse> responses = new ArrayList<>();
    while (true) {
      WatchResponse response = watch.next();
      assertThat(response.getCanceled()).isFalse();
      if (response.getEventsCount() > 0) {
        responses.add(response);
        if (response.getEventsList().getLast().getType() == Event.EventType.PUT) {
          return responses;
        }
      }
    }
  }

  private void expect(TestWatch watch, int from, int to, boolean previous) throws Exception {
    List<Event> events = new ArrayList<>();
    for (WatchResponse response : untilThePut(watch)) {
      events.addAll(response.getEventsList());
    }
    assertThat(events).hasSize(to - from + 1);
    for (int i = from; i < to; i++) {
      Event event = events.get(i - from);
      assertThat(event.getKv().getKey().toStringUtf8()).isEqualTo(key(i));
      assertThat(event.getKv().getModRevision()).isEqualTo(before + 1);
      assertThat(event.getType()).isEqualTo(Event.EventType.DELETE);
      assertThat(event.getPrevKv().getValue().size()).isEqualTo(previous ? VALUE.length() : 0);
    }
  }

  private TestWatch open(WatchCreateRequest.Builder request) {
    TestWatch watch = new TestWatch(live);
    watch.create(request);
    return watch;
  }

  private List<TestWatch> each(long start) {
    List<TestWatch> watches = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      watches.add(open(on("a", "b").setStartRevision(start)));
      watches.add(open(on("a", "b").setStartRevision(start).setPrevKv(true)));
      watches.add(open(on(key(100), key(200)).setStartRevision(start)));
      watches.add(open(on("a", "b").setStartRevision(start).addFilters(FilterType.NODELETE)));
    }
    return watches;
  }

  @Test
  void eachHearsWhatItAskedFor() throws Exception {
    List<TestWatch> watches = new ArrayList<>(each(0));
    for (TestWatch watch : watches) {
      watch.created();
    }
    deleteAll();
    watches.addAll(each(before + 1));
    live.put(key(150), "");
    for (int i = 0; i < watches.size(); i += 4) {
      expect(watches.get(i), 0, KEYS, false);
      expect(watches.get(i + 1), 0, KEYS, true);
      expect(watches.get(i + 2), 100, 200, false);
      expect(watches.get(i + 3), 0, 0, false);
    }
  }

  /// A watcher that has read the first chunk of the deletion.
  private Encoded beginDeletion(TestWatch watch) throws Exception {
    deleteAll();
    watch.create(on("a", "b").setStartRevision(before + 1).setPrevKv(true));
    watch.created();
    Encoded first = watch.nextChunk();
    assertThat(watch.session.missingBytes()).isGreaterThan(10 * first.size());
    return first;
  }

  @Test
  void aCompactionInTheMiddleOfTheMessageTakesNothingFromIt() throws Exception {
    TestWatch watch = new TestWatch(live);
    Encoded first = beginDeletion(watch);
    live.compact(live.put("z", ""), true);
    assertThat(watch.complete(first).getEventsList())
        .hasSize(KEYS)
        .allMatch(event -> event.getPrevKv().getValue().size() == VALUE.length());
  }

  @Test
  void otherResponsesOfTheStreamFollowTheMessage() throws Exception {
    TestWatch watch = new TestWatch(live);
    watch.create(on("y", "z"));
    long other = watch.created().getWatchId();
    Encoded first = beginDeletion(watch);
    watch.session.cancel(other + 1);
    live.put("y", "");
    assertThat(watch.complete(first).getEventsCount()).isEqualTo(KEYS);
    assertThat(List.of(watch.next(), watch.next()))
        .anyMatch(WatchResponse::getCanceled)
        .anyMatch(response -> response.getWatchId() == other && response.getEventsCount() == 1);
  }

  @Test
  void itComesInFragmentsToWhoTakesThem() throws Exception {
    deleteAll();
    live.put("a", "");
    TestWatch watch = open(on("a", "b").setStartRevision(before + 1).setPrevKv(true).setFragment(true));
    List<WatchResponse> responses = untilThePut(watch);
    List<WatchResponse> parts = responses.subList(0, responses.size() - 1);
    assertThat(parts).hasSizeGreaterThan(3);
    assertThat(parts).allMatch(part -> part.getSerializedSize() < 1 << 20);
    assertThat(parts.subList(0, parts.size() - 1)).allMatch(WatchResponse::getFragment);
    assertThat(parts.getLast().getFragment()).isFalse();
  }
}
