package dev.kvorum.bench;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;

/// One watcher of one key: counts events, and takes their time from the stamp in the value.
final class WatchCall extends GrpcStream {
  static final String PATH = "/etcdserverpb.Watch/Watch";

  private final Meter meter;
  private boolean created;

  WatchCall(Meter meter) {
    super(true);
    this.meter = meter;
  }

  void start(Http2Connection connection) {
    start(connection, 0);
  }

  void start(Http2Connection connection, int key) {
    WatchCreateRequest create = WatchCreateRequest.newBuilder().setKey(Template.key(key)).build();
    byte[] request = Template.framed(WatchRequest.newBuilder().setCreateRequest(create).build().toByteArray());
    connection.open(this, PATH);
    connection.send(this, request, request.length, false);
  }

  boolean isCreated() {
    return created;
  }

  @Override
  void onMessage(byte[] message, int length) throws WireFormatException {
    ProtoReader in = new ProtoReader(message, 0, length);
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field == Pb.WatchResponse.EVENTS) {
        int outer = in.enter();
        onEvent(message, in);
        in.leave(outer);
        continue;
      }
      in.skip();
      if (field == Pb.WatchResponse.CREATED) {
        created = true;
      } else if (field == Pb.WatchResponse.CANCELED) {
        meter.error(0, "the watcher was cancelled");
      }
    }
  }

  private void onEvent(byte[] message, ProtoReader in) throws WireFormatException {
    while (in.find(Pb.Event.KV)) {
      int outer = in.enter();
      onKeyValue(message, in);
      in.leave(outer);
    }
  }

  private void onKeyValue(byte[] message, ProtoReader in) throws WireFormatException {
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field == Pb.KeyValue.VALUE) {
        int outer = in.enter();
        if (in.limit() - in.position() >= Template.STAMP_BYTES) {
          meter.record(System.nanoTime() - Template.readStamp(message, in.position()));
        }
        in.leave(outer);
      } else {
        in.skip();
      }
    }
  }

  @Override
  void onEnd(int status, String text) {
    meter.error(status, "the watch ended: " + text);
  }
}
