package dev.kvorum.client;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import java.util.ArrayList;
import java.util.List;

/// One `WatchResponse`, and the questions it answers.
///
/// @param clusterId 0 if the header has none
/// @param revision of the store when it was sent
/// @param compactRevision what can still be watched from, when that is why it was cancelled; else 0
/// @param isFragment whether the next one belongs to it
record WatchAnswer(
    long clusterId, long revision, long id, boolean isCreated, boolean isCanceled, long compactRevision,
    String cancelReason, boolean isFragment, List<Event> events) {
  private static final long ALL_WATCHES = -1;

  /// Whether it only says that all events up to its revision were sent.
  boolean isProgress() {
    return events.isEmpty() && !isCreated && !isCanceled && compactRevision == 0;
  }

  /// Whether it is the progress of all watches of the stream.
  boolean isStreamProgress() {
    return id == ALL_WATCHES && isProgress();
  }

  static WatchAnswer decode(byte[] message) throws WireFormatException {
    ProtoReader in = new ProtoReader(message);
    long clusterId = 0;
    long revision = 0;
    long id = 0;
    boolean isCreated = false;
    boolean isCanceled = false;
    long compactRevision = 0;
    String cancelReason = "";
    boolean isFragment = false;
    List<Event> events = new ArrayList<>();
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.WatchResponse.HEADER -> {
          int outer = in.enter();
          for (int part = in.next(); part != 0; part = in.next()) {
            switch (part) {
              case Pb.ResponseHeader.CLUSTER_ID -> clusterId = in.number();
              case Pb.ResponseHeader.REVISION -> revision = in.number();
              default -> in.skip();
            }
          }
          in.leave(outer);
        }
        case Pb.WatchResponse.WATCH_ID -> id = in.number();
        case Pb.WatchResponse.CREATED -> isCreated = in.flag();
        case Pb.WatchResponse.CANCELED -> isCanceled = in.flag();
        case Pb.WatchResponse.COMPACT_REVISION -> compactRevision = in.number();
        case Pb.WatchResponse.CANCEL_REASON -> cancelReason = in.text();
        case Pb.WatchResponse.FRAGMENT -> isFragment = in.flag();
        case Pb.WatchResponse.EVENTS -> events.add(event(in.message()));
        default -> in.skip();
      }
    }
    return new WatchAnswer(
        clusterId, revision, id, isCreated, isCanceled, compactRevision, cancelReason, isFragment, events);
  }

  private static Event event(ProtoReader in) throws WireFormatException {
    Event.Kind kind = Event.Kind.PUT;
    KeyValue keyValue = null;
    KeyValue previous = null;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.Event.TYPE -> kind = in.number() == 0 ? Event.Kind.PUT : Event.Kind.DELETE;
        case Pb.Event.KV -> keyValue = KeyMessages.keyValue(in.message());
        case Pb.Event.PREV_KV -> previous = KeyMessages.keyValue(in.message());
        default -> in.skip();
      }
    }
    if (keyValue == null) {
      throw new WireFormatException("an event without a key");
    }
    return new Event(kind, keyValue, previous);
  }

  /// Asks for a watch. The server may give it another ID. Periodic progress notifications are always wanted, because
  /// etcd's `grpc-proxy` reports progress in no other way.
  static byte[] create(long id, WatchRequest request, long fromRevision) {
    ProtoWriter out = new ProtoWriter(128);
    int open = out.open(Pb.WatchRequest.CREATE_REQUEST);
    out.bytes(Pb.WatchCreateRequest.KEY, request.range().key().array());
    out.bytes(Pb.WatchCreateRequest.RANGE_END, request.range().end().array());
    out.number(Pb.WatchCreateRequest.START_REVISION, fromRevision);
    out.flag(Pb.WatchCreateRequest.PROGRESS_NOTIFY, true);
    if (!request.puts()) {
      out.numberAlways(Pb.WatchCreateRequest.FILTERS, Pb.WatchCreateRequest.FilterType.NOPUT);
    }
    if (!request.deletes()) {
      out.numberAlways(Pb.WatchCreateRequest.FILTERS, Pb.WatchCreateRequest.FilterType.NODELETE);
    }
    out.flag(Pb.WatchCreateRequest.PREV_KV, request.tellsPrevious());
    out.number(Pb.WatchCreateRequest.WATCH_ID, id);
    out.flag(Pb.WatchCreateRequest.FRAGMENT, true);
    out.close(open);
    return out.toByteArray();
  }

  static byte[] progressRequest() {
    ProtoWriter out = new ProtoWriter(8);
    out.close(out.open(Pb.WatchRequest.PROGRESS_REQUEST));
    return out.toByteArray();
  }

  static byte[] cancel(long id) {
    ProtoWriter out = new ProtoWriter(16);
    int open = out.open(Pb.WatchRequest.CANCEL_REQUEST);
    out.number(Pb.WatchCancelRequest.WATCH_ID, id);
    out.close(open);
    return out.toByteArray();
  }
}
