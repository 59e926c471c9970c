package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.watch.WatchHub;
import dev.kvorum.member.watch.WatchSession;
import dev.kvorum.state.keys.Event;
import dev.kvorum.testing.Await;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Events are held, and counted, until their client has taken them, and no longer.
class WatchOutboxTest {
  @TempDir Path directory;

  @Test
  void eventsArePendingUntilTheyAreTakenOrTheirStreamEnds() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      WatchHub hub = live.member.watches();
      WatchSession session = watching(hub);
      live.put("k", "1");
      live.put("k", "2");
      Await.until("both wait", () -> hub.pendingEvents() == 2);
      assertThat(session.poll()).isNotNull();
      assertThat(hub.pendingEvents()).isOne();
      session.close();
      Await.until("none waits", () -> hub.pendingEvents() == 0);
    }
  }

  @Test
  void aWatcherThatLivesOnKeepsNoEventThatWasTaken() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      WatchSession session = watching(live.member.watches());
      WeakReference<byte[]> record = publishOne(live.member);
      Await.until("it is taken", () -> session.poll() != null);
      Await.until("it is collected", () -> isCollected(record));
    }
  }

  /// The stream keeps its connection, and the next progress notification is ten minutes away.
  @Test
  void aClosedStreamIsNotKeptUntilItsNextProgressNotification() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      WeakReference<WatchSession> session = closedSession(live.member.watches());
      Await.until("it is collected", () -> isCollected(session));
    }
  }

  private static WeakReference<WatchSession> closedSession(WatchHub hub) {
    WatchSession session = hub.open(() -> {});
    session.create(WatchCreateRequest.newBuilder().setKey(LiveMember.bytes("k")).setProgressNotify(true).build());
    Await.until("it is created", () -> session.poll() != null);
    session.close();
    return new WeakReference<>(session);
  }

  private static WatchSession watching(WatchHub hub) {
    WatchSession session = hub.open(() -> {});
    session.create(WatchCreateRequest.newBuilder().setKey(LiveMember.bytes("k")).build());
    Await.until("it is created", () -> session.poll() != null);
    return session;
  }

  /// Past the store, which has its own reasons to hold a record.
  private static WeakReference<byte[]> publishOne(Member member) {
    long revision = member.currentRevision() + 1;
    Event event = new Event(Event.Type.PUT, Bytes.utf8("k"), new byte[100_000], revision, 0, true);
    member.watches().publish(List.of(event), revision);
    return new WeakReference<>(event.kv());
  }

  private static boolean isCollected(WeakReference<?> reference) {
    System.gc();
    return reference.get() == null;
  }
}
