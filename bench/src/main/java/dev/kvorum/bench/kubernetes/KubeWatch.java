package dev.kvorum.bench.kubernetes;

import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.load.WatchStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An API server's watch of one resource. It times and checks the events.
final class KubeWatch extends WatchStream {
  private final String prefix;
  private final KubeResults results;
  private KubeResults.Changes received = KubeResults.Changes.NONE;
  private @Nullable Http2Connection connection;
  private long revision;

  /// @param revision the last one that the watch does not get
  KubeWatch(String prefix, long revision, KubeResults results) {
    this.prefix = prefix;
    this.revision = revision;
    this.results = results;
  }

  void start(Http2Connection connection) {
    this.connection = connection;
    start(connection, KubeRequests.watch(prefix, revision + 1));
  }

  void requestProgress() {
    connection().send(this, framed(KubeRequests.progress().toByteArray()), false);
  }

  /// The API server sends all requests about this resource on it.
  Http2Connection connection() {
    return Objects.requireNonNull(connection);
  }

  String prefix() {
    return prefix;
  }

  /// Of the last event.
  long revision() {
    return revision;
  }

  /// Whether the events are exactly those of the acknowledged writes.
  boolean isComplete() {
    return received.equals(results.acknowledged(prefix));
  }

  @Override
  protected void onEvent(long next, long version, boolean hasPrevious, long dueNanos) {
    if (dueNanos != NO_STAMP) {
      results.at(dueNanos).deliveries().answered(System.nanoTime() - dueNanos);
    }
    if (version != 1 && !hasPrevious) {
      results.fail("an event of " + prefix + " lacks prev_kv");
    }
    if (next <= revision) {
      results.fail("the watch of " + prefix + " got revision " + next + " after " + revision);
    }
    revision = next;
    received = received.plus(next);
  }

  @Override
  protected void onLoss(int status, String text) {
    results.fail(prefix + ": " + text);
  }
}
