package dev.kvorum.proxy;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.request.MemoryBudget;

/// A watch response that is encoded and charged once, however many clients get it. Owned by the loop of
/// [JoinedWatches].
final class SharedResponse {
  /// The most that a field with a watch's ID takes, and the slack that a [ProtoWriter] wants.
  private static final int ID_BYTES = 32;

  private final byte[] header;
  private final byte[] rest;
  private final EncodedEvents events;
  private int holders;

  SharedResponse(WatchResponse response) {
    this(response, EncodedEvents.NONE);
  }

  /// @param response has no events
  SharedResponse(WatchResponse response, EncodedEvents events) {
    WatchResponse.Builder first = WatchResponse.newBuilder();
    this.header = (response.hasHeader() ? first.setHeader(response.getHeader()) : first).build().toByteArray();
    this.rest = response.toBuilder().clearHeader().clearWatchId().build().toByteArray();
    this.events = events;
  }

  /// The revision of the first event; 0 if there is none.
  long firstRevision() {
    return events.firstRevision();
  }

  /// Large events are not copied.
  Encoded forWatch(long id) {
    int copiedBytes = events.size() < ProtoWriter.SPLICE_BYTES_MIN ? events.size() : 0;
    ProtoWriter out = new ProtoWriter(header.length + ID_BYTES + rest.length + copiedBytes);
    out.append(header, 0, header.length);
    out.number(WatchResponse.WATCH_ID_FIELD_NUMBER, id);
    out.append(rest, 0, rest.length);
    events.appendTo(out);
    return out.finish();
  }

  private long bytes() {
    return (long) header.length + rest.length + events.size();
  }

  void hold(MemoryBudget memory) {
    if (holders++ == 0) {
      memory.force(bytes());
    }
  }

  void release(MemoryBudget memory) {
    if (--holders == 0) {
      memory.give(bytes());
    }
  }
}
