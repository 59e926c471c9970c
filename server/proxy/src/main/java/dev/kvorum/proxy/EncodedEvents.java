package dev.kvorum.proxy;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Invariant;

/// The events of a watch response, as the member has encoded them. Decoded, they would take several times the memory.
///
/// Members write the events after all other fields, and in the order of their revisions. Immutable.
final class EncodedEvents {
  static final EncodedEvents NONE = new EncodedEvents(new byte[0], 0, 0, 0);

  private final byte[] response;
  private final int start;
  private final long firstRevision;
  private final long lastRevision;

  private EncodedEvents(byte[] response, int start, long firstRevision, long lastRevision) {
    this.response = response;
    this.start = start;
    this.firstRevision = firstRevision;
    this.lastRevision = lastRevision;
  }

  /// @param response a `WatchResponse`, which is not copied
  static EncodedEvents of(byte[] response) throws WireFormatException {
    return find(response, 0);
  }

  private static EncodedEvents find(byte[] response, long revisionMin) throws WireFormatException {
    int start = response.length;
    long first = 0;
    long last = 0;
    for (ProtoReader in = new ProtoReader(response); in.position() < in.limit(); ) {
      int position = in.position();
      if (in.next() != Pb.WatchResponse.EVENTS) {
        in.skip();
        continue;
      }
      ProtoReader event = in.message();
      last = event.find(Pb.Event.KV) ? event.message().findNumber(Pb.KeyValue.MOD_REVISION) : 0;
      if (position < start && last >= revisionMin) {
        start = position;
        first = last;
      }
    }
    return new EncodedEvents(response, start, first, last);
  }

  /// Without the events before `revision`.
  EncodedEvents from(long revision) {
    try {
      return find(response, revision);
    } catch (WireFormatException e) {
      throw Invariant.unreachable("the events were read before: " + e.getMessage());
    }
  }

  /// Where the events begin in the response, or its length.
  int start() {
    return start;
  }

  int size() {
    return response.length - start;
  }

  /// 0 if there are no events.
  long firstRevision() {
    return firstRevision;
  }

  long lastRevision() {
    return lastRevision;
  }

  void appendTo(ProtoWriter out) {
    out.append(response, start, size());
  }
}
