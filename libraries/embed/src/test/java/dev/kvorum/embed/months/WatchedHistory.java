package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.embed.member.ShiftedMember;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// One watch of all keys that stays open for the whole run, and the true time of each recent revision. Thread-safe.
///
/// It does not use the client's watches, because these wake a thread each second.
final class WatchedHistory {
  private final Agenda agenda;
  private final Duration kept;
  private final Deque<Revision> revisions = new ArrayDeque<>();
  private @Nullable Throwable failure;

  private record Revision(long number, long nanos) {}

  /// Before the first write.
  WatchedHistory(Cluster cluster, ShiftedMember member, Duration kept) throws Exception {
    this.agenda = cluster.agenda();
    this.kept = kept;
    revisions.add(new Revision(1, 0));
    CallStream stream = cluster.callsAs("app", member).open("etcdserverpb.Watch/Watch", CallOptions.NONE);
    WatchCreateRequest.Builder all =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/"))
            .setRangeEnd(ByteString.copyFromUtf8("0"))
            .setStartRevision(2)
            .setProgressNotify(true);
    stream.send(WatchRequest.newBuilder().setCreateRequest(all).build().toByteArray());
    cluster.clients().run(() -> read(stream));
  }

  private void read(CallStream stream) {
    try {
      while (true) {
        WatchResponse response = WatchResponse.parseFrom(stream.next());
        assertThat(response.getCanceled()).as("%s", response).isFalse();
        response.getEventsList().forEach(this::add);
      }
    } catch (Exception | AssertionError e) {
      ended(e);
    }
  }

  private synchronized void ended(Throwable why) {
    failure = why;
  }

  /// No revision of the run changes more than one key.
  private synchronized void add(Event event) {
    assertThat(event.getKv().getModRevision()).isEqualTo(revisions.getLast().number() + 1);
    revisions.add(new Revision(event.getKv().getModRevision(), agenda.now().toNanos()));
    while (revisions.getFirst().nanos() < agenda.now().minus(kept).toNanos()) {
      revisions.removeFirst();
    }
  }

  /// The newest revision at `time`, or 1 before the start.
  synchronized long revisionAt(Duration time) {
    if (failure != null) {
      throw new AssertionError("the watch has ended", failure);
    }
    long nanos = Math.max(0, time.toNanos());
    return revisions.reversed().stream().filter(each -> each.nanos() <= nanos).findFirst().orElseThrow().number();
  }
}
