package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest.FilterType;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.watch.WatchSession;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Watchers of a request that changes more keys than are held as events hear of it as of any other.
class WatchLargeRevisionTest {
  private static final int KEYS = 3_000;
  private static final String VALUE = "v".repeat(1_000);

  @TempDir Path directory;
  private LiveMember live;
  private long before;

  @BeforeEach
  void start() throws Exception {
    MemberConfig config =
        LiveMember.config(directory)
            .withRequests(requests -> requests.withBytesMax(128 * 1024).withTxnOperationsMax(KEYS));
    live = LiveMember.start(config, Disks.ofThisMachine());
    for (int i = 0; i < KEYS; i += 100) {
      List<Request.Op> puts = new ArrayList<>();
      for (int j = i; j < i + 100; j++) {
        puts.add(Request.Put.of(Bytes.utf8(key(j)), Bytes.utf8(VALUE)));
      }
      Request.Txn txn = new Request.Txn(List.of(), puts, List.of());
      LiveMember.await(LiveMember.call(reply -> live.member.kv().txn(txn, Caller.LOCAL, reply)));
    }
    before = live.put("z", "");
  }

  @AfterEach
  void stop() throws Exception {
    live.close();
  }

  private static String key(int i) {
    return "a%04d".formatted(i);
  }

  private void deleteAll() throws Exception {
    Request.DeleteRange all = Request.DeleteRange.of(Bytes.utf8("a"), Bytes.utf8("b"));
    LiveMember.await(LiveMember.call(reply -> live.member.kv().deleteRange(all, Caller.LOCAL, reply)));
  }

  private static WatchCreateRequest.Builder on(String from, String to) {
    return WatchCreateRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(to));
  }

  /// All responses with events, until one has the put that follows the deletion.
  private static List<WatchResponse> untilThePut(WatchSession session) throws Exception {
    List<WatchResponse> responses = new ArrayList<>();
    long deadline = System.nanoTime() + LiveMember.DEADLINE_SECONDS * 1_000_000_000L;
    while (true) {
      assertThat(System.nanoTime()).as("time").isLessThan(deadline);
      Encoded next = session.poll();
      if (next == null) {
        Thread.onSpinWait();
        continue;
      }
      WatchResponse response = WatchResponse.parseFrom(next.toByteArray());
      assertThat(response.getCanceled()).isFalse();
      if (response.getEventsCount() > 0) {
        responses.add(response);
        if (response.getEventsList().getLast().getType() == Event.EventType.PUT) {
          return responses;
        }
      }
    }
  }

  private void expect(WatchSession session, int from, int to, boolean previous) throws Exception {
    List<Event> events = new ArrayList<>();
    for (WatchResponse response : untilThePut(session)) {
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

  private WatchSession open(WatchCreateRequest.Builder request) {
    WatchSession session = live.member.watches().open(() -> {});
    session.create(request.build());
    return session;
  }

  private List<WatchSession> each(long start) {
    List<WatchSession> sessions = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      sessions.add(open(on("a", "b").setStartRevision(start)));
      sessions.add(open(on("a", "b").setStartRevision(start).setPrevKv(true)));
      sessions.add(open(on(key(100), key(200)).setStartRevision(start)));
      sessions.add(open(on("a", "b").setStartRevision(start).addFilters(FilterType.NODELETE)));
    }
    return sessions;
  }

  @Test
  void eachHearsWhatItAskedFor() throws Exception {
    List<WatchSession> sessions = new ArrayList<>(each(0));
    for (WatchSession session : sessions) {
      while (session.poll() == null) {
        Thread.onSpinWait(); // created
      }
    }
    deleteAll();
    sessions.addAll(each(before + 1));
    live.put(key(150), "");
    for (int i = 0; i < sessions.size(); i += 4) {
      expect(sessions.get(i), 0, KEYS, false);
      expect(sessions.get(i + 1), 0, KEYS, true);
      expect(sessions.get(i + 2), 100, 200, false);
      expect(sessions.get(i + 3), 0, 0, false);
    }
  }

  @Test
  void itComesInFragmentsToWhoTakesThem() throws Exception {
    deleteAll();
    live.put("a", "");
    WatchSession session = open(on("a", "b").setStartRevision(before + 1).setPrevKv(true).setFragment(true));
    List<WatchResponse> responses = untilThePut(session);
    List<WatchResponse> parts = responses.subList(0, responses.size() - 1);
    assertThat(parts).hasSizeGreaterThan(3);
    assertThat(parts).allMatch(part -> part.getSerializedSize() < 1 << 20);
    assertThat(parts.subList(0, parts.size() - 1)).allMatch(WatchResponse::getFragment);
    assertThat(parts.getLast().getFragment()).isFalse();
  }
}
