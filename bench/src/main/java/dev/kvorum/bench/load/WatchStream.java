package dev.kvorum.bench.load;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.grpc.Http2Connection;

/// One watch on a stream of its own. It decodes only the fields of an event that the benchmarks use.
public abstract class WatchStream extends GrpcStream {
  /// The event has no value with a stamp of a [Template].
  public static final long NO_STAMP = Long.MIN_VALUE;

  private boolean isCreated;

  public WatchStream() {
    super(true);
  }

  protected abstract void onEvent(long revision, long version, boolean hasPrevious, long stampNanos);

  /// The server has cancelled the watch, or ended its stream.
  protected abstract void onLoss(int status, String text);

  public final void start(Http2Connection connection, WatchCreateRequest.Builder create) {
    byte[] request = WatchRequest.newBuilder().setCreateRequest(create).build().toByteArray();
    connection.start(this, "/etcdserverpb.Watch/Watch", framed(request), false);
  }

  public final boolean isCreated() {
    return isCreated;
  }

  @Override
  protected final void onMessage(byte[] message, int length) throws WireFormatException {
    ProtoReader in = new ProtoReader(message, 0, length);
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.WatchResponse.EVENTS -> readEvent(message, in);
        case Pb.WatchResponse.CREATED -> isCreated = in.flag();
        case Pb.WatchResponse.CANCELED -> {
          in.skip();
          onLoss(0, "the watch was cancelled");
        }
        default -> in.skip();
      }
    }
  }

  private void readEvent(byte[] message, ProtoReader in) throws WireFormatException {
    long revision = 0;
    long version = 0;
    long stampNanos = NO_STAMP;
    boolean hasPrevious = false;
    int response = in.enter();
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field != Pb.Event.KV) {
        hasPrevious |= field == Pb.Event.PREV_KV;
        in.skip();
        continue;
      }
      int event = in.enter();
      for (int inner = in.next(); inner != 0; inner = in.next()) {
        switch (inner) {
          case Pb.KeyValue.MOD_REVISION -> revision = in.number();
          case Pb.KeyValue.VERSION -> version = in.number();
          case Pb.KeyValue.VALUE -> stampNanos = readStamp(message, in);
          default -> in.skip();
        }
      }
      in.leave(event);
    }
    in.leave(response);
    onEvent(revision, version, hasPrevious, stampNanos);
  }

  private static long readStamp(byte[] message, ProtoReader in) throws WireFormatException {
    int outer = in.enter();
    boolean hasStamp = in.limit() - in.position() >= Template.STAMP_BYTES;
    long nanos = hasStamp ? Template.readStamp(message, in.position()) : NO_STAMP;
    in.leave(outer);
    return nanos;
  }

  @Override
  protected final void onEnd(int status, String text) {
    onLoss(status, "the watch ended with status " + status + ", " + text);
  }
}
