package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.watch.WatchSession;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// A watch stream whose responses a test reads one at a time.
final class TestWatch {
  private final Semaphore signal = new Semaphore(0);
  final WatchSession session;

  TestWatch(LiveMember live) {
    session = live.member.watches().open(signal::release);
  }

  void create(WatchCreateRequest.Builder request) {
    session.create(request.build());
  }

  WatchResponse next() throws Exception {
    return complete(nextChunk());
  }

  /// Reads the rest of the message that begins with `first`.
  WatchResponse complete(Encoded first) throws Exception {
    WatchResponse.Builder whole = WatchResponse.newBuilder().mergeFrom(first.toByteArray());
    int size = first.size() + session.missingBytes();
    while (session.missingBytes() > 0) {
      whole.mergeFrom(nextChunk().toByteArray());
    }
    assertThat(whole.build().getSerializedSize()).as("the announced size").isEqualTo(size);
    return whole.build();
  }

  Encoded nextChunk() throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LiveMember.DEADLINE_SECONDS);
    for (Encoded next = session.poll(); ; next = session.poll()) {
      if (next != null) {
        return next;
      }
      boolean came = signal.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      assertThat(came).as("a watch response in time").isTrue();
    }
  }

  WatchResponse created() throws Exception {
    WatchResponse created = next();
    assertThat(created.getCreated()).isTrue();
    return created;
  }
}
