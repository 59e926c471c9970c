package dev.kvorum.client;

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
        case 1 -> {
          int outer = in.enter();
          for (int part = in.next(); part != 0; part = in.next()) {
            switch (part) {
              case 1 -> clusterId = in.number();
              case 3 -> revision = in.number();
              default -> in.skip();
            }
          }
          in.leave(outer);
        }
        case 2 -> id = in.number();
        case 3 -> isCreated = in.flag();
        case 4 -> isCanceled = in.flag();
        case 5 -> compactRevision = in.number();
        case 6 -> cancelReason = in.text();
        case 7 -> isFragment = in.flag();
        case 11 -> {
          int outer = in.enter();
          events.add(event(in));
          in.leave(outer);
        }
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
        case 1 -> kind = in.number() == 0 ? Event.Kind.PUT : Event.Kind.DELETE;
        case 2 -> keyValue = KeyMessages.entered(in);
        case 3 -> previous = KeyMessages.entered(in);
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
    int open = out.open(1);
    out.bytes(1, request.range().key().array());
    out.bytes(2, request.range().end().array());
    out.number(3, fromRevision);
    out.flag(4, true);
    if (!request.puts()) {
      out.numberAlways(5, 0);
    }
    if (!request.deletes()) {
      out.numberAlways(5, 1);
    }
    out.flag(6, request.tellsPrevious());
    out.number(7, id);
    out.flag(8, true);
    out.close(open);
    return out.toByteArray();
  }

  static byte[] progressRequest() {
    ProtoWriter out = new ProtoWriter(8);
    out.close(out.open(3));
    return out.toByteArray();
  }

  static byte[] cancel(long id) {
    ProtoWriter out = new ProtoWriter(16);
    int open = out.open(2);
    out.number(1, id);
    out.close(open);
    return out.toByteArray();
  }
}
