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
  private final long firstRevision;
  private int holders;

  SharedResponse(WatchResponse response) {
    WatchResponse.Builder first = WatchResponse.newBuilder();
    this.header = (response.hasHeader() ? first.setHeader(response.getHeader()) : first).build().toByteArray();
    this.rest = response.toBuilder().clearHeader().clearWatchId().build().toByteArray();
    this.firstRevision = response.getEventsCount() == 0 ? 0 : response.getEvents(0).getKv().getModRevision();
  }

  /// The revision of the first event; 0 if there is none.
  long firstRevision() {
    return firstRevision;
  }

  /// Large events are not copied.
  Encoded forWatch(long id) {
    int copiedBytes = rest.length < ProtoWriter.SPLICE_BYTES_MIN ? rest.length : 0;
    ProtoWriter out = new ProtoWriter(header.length + ID_BYTES + copiedBytes);
    out.append(header, 0, header.length);
    out.number(WatchResponse.WATCH_ID_FIELD_NUMBER, id);
    out.append(rest, 0, rest.length);
    return out.finish();
  }

  void hold(MemoryBudget memory) {
    if (holders++ == 0) {
      memory.force((long) header.length + rest.length);
    }
  }

  void release(MemoryBudget memory) {
    if (--holders == 0) {
      memory.give((long) header.length + rest.length);
    }
  }
}
