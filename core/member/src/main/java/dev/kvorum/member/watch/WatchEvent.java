package dev.kvorum.member.watch;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event.EventType;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.Revision;
import org.jspecify.annotations.Nullable;

/// One change on its way to watchers. Responses refer to its stored records, unless these are short. Immutable.
final class WatchEvent {
  private static final int TYPE = dev.kvorum.api.mvccpb.Event.TYPE_FIELD_NUMBER;
  private static final int KV = dev.kvorum.api.mvccpb.Event.KV_FIELD_NUMBER;
  private static final int PREV_KV = dev.kvorum.api.mvccpb.Event.PREV_KV_FIELD_NUMBER;

  private final Event event;
  private final byte @Nullable [] previous;
  private final int plainSize;
  private final int size;

  /// @param previous the record before the change; null if there was none, if it is compacted, or if no watcher asks
  WatchEvent(Event event, byte @Nullable [] previous) {
    this.event = event;
    this.previous = previous;
    int plain = ProtoWriter.numberSize(TYPE, typeNumber()) + ProtoWriter.bytesAlwaysSize(KV, event.kv().length);
    int whole = previous == null ? plain : Math.addExact(plain, ProtoWriter.bytesAlwaysSize(PREV_KV, previous.length));
    this.plainSize = ProtoWriter.bytesAlwaysSize(WatchResponse.EVENTS_FIELD_NUMBER, plain);
    this.size = ProtoWriter.bytesAlwaysSize(WatchResponse.EVENTS_FIELD_NUMBER, whole);
  }

  long revision() {
    return event.main();
  }

  Revision position() {
    return new Revision(event.main(), event.sub());
  }

  /// Bytes of the response field that [#writeTo] writes.
  int size(boolean prevKv) {
    return prevKv ? size : plainSize;
  }

  /// The part of [#size] that [#writeTo] copies.
  int copiedSize(boolean prevKv) {
    return size(prevKv) - splicedSize(event.kv()) - (prevKv ? splicedSize(previous) : 0);
  }

  private static int splicedSize(byte @Nullable [] record) {
    return record == null || record.length < ProtoWriter.SPLICE_BYTES_MIN ? 0 : record.length;
  }

  /// Writes it as one of the `events` of a response.
  void writeTo(ProtoWriter out, boolean prevKv) {
    int mark = out.open(WatchResponse.EVENTS_FIELD_NUMBER);
    out.number(TYPE, typeNumber());
    out.splice(KV, event.kv());
    if (prevKv && previous != null) {
      out.splice(PREV_KV, previous);
    }
    out.close(mark);
  }

  private int typeNumber() {
    return event.type() == Event.Type.DELETE ? EventType.DELETE_VALUE : EventType.PUT_VALUE;
  }
}
