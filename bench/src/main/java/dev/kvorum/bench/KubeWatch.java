package dev.kvorum.bench;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An API server's watch of one resource. It times and checks the events.
final class KubeWatch extends GrpcStream {
  private final String prefix;
  private final KubeResults results;
  private KubeResults.Changes received = KubeResults.Changes.NONE;
  private @Nullable Http2Connection connection;
  private long revision;
  private boolean isCreated;

  /// @param revision the last one that the watch does not get
  KubeWatch(String prefix, long revision, KubeResults results) {
    super(true);
    this.prefix = prefix;
    this.revision = revision;
    this.results = results;
  }

  void start(Http2Connection connection) {
    this.connection = connection;
    connection.open(this, WatchCall.PATH);
    send(KubeRequests.watch(prefix, revision + 1));
  }

  void requestProgress() {
    send(KubeRequests.progress());
  }

  private void send(WatchRequest request) {
    byte[] framed = Template.framed(request.toByteArray());
    connection().send(this, framed, framed.length, false);
  }

  /// The API server sends all requests about this resource on it.
  Http2Connection connection() {
    return Objects.requireNonNull(connection);
  }

  String prefix() {
    return prefix;
  }

  boolean isCreated() {
    return isCreated;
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
  void onMessage(byte[] message, int length) throws WireFormatException {
    ProtoReader in = new ProtoReader(message, 0, length);
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.WatchResponse.EVENTS -> onEvent(message, in.message());
        case Pb.WatchResponse.CREATED -> isCreated = in.flag();
        case Pb.WatchResponse.CANCELED -> {
          in.skip();
          results.fail("the watch of " + prefix + " was cancelled");
        }
        default -> in.skip();
      }
    }
  }

  private void onEvent(byte[] message, ProtoReader in) throws WireFormatException {
    boolean isCreation = false;
    boolean hasPrevious = false;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field == Pb.Event.KV) {
        isCreation = onKeyValue(message, in.message()) == 1;
      } else {
        hasPrevious |= field == Pb.Event.PREV_KV;
        in.skip();
      }
    }
    if (!isCreation && !hasPrevious) {
      results.fail("an event of " + prefix + " lacks prev_kv");
    }
  }

  /// Returns the key's version.
  private long onKeyValue(byte[] message, ProtoReader in) throws WireFormatException {
    long version = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.KeyValue.VERSION -> version = in.number();
        case Pb.KeyValue.MOD_REVISION -> onRevision(in.number());
        case Pb.KeyValue.VALUE -> {
          long dueNanos = Template.readStamp(message, in.message().position());
          results.at(dueNanos).deliveries().answered(System.nanoTime() - dueNanos);
        }
        default -> in.skip();
      }
    }
    return version;
  }

  private void onRevision(long next) {
    if (next <= revision) {
      results.fail("the watch of " + prefix + " got revision " + next + " after " + revision);
    }
    revision = next;
    received = received.plus(next);
  }

  @Override
  void onEnd(int status, String text) {
    results.fail("the watch of " + prefix + " ended with status " + status + ", " + text);
  }
}
