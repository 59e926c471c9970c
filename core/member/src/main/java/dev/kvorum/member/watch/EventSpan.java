package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.Revision;

/// The place in the store of the events of one response. Every view in which their revisions and the revision before
/// are not compacted yields the same bytes, so a response can be continued from the store at any byte.
final class EventSpan {
  final Watcher watcher;
  final Revision first;
  final int count;
  /// Of the encoded `events` fields.
  final int bytes;
  final long headerRevision;
  /// Whether an earlier fragment belongs to the same response, and whether a later one does.
  final boolean followsFragment;
  final boolean hasMoreFragments;
  /// The watcher's [Watcher#eventRevision] before this response.
  final long earlierEventRevision;
  /// The size of the next piece; 0 for one chunk. Owned by the watch loop.
  int pieceBytes;

  /// Where the last read began and ended. Owned by the worker that reads.
  private Mark start;
  private Mark end;

  /// A change, and the offset of the first event from there on.
  private record Mark(Revision change, int offset) {}

  /// @param headerRevision at least the revision of the last event
  EventSpan(
      Watcher watcher, Revision first, int count, int bytes, long headerRevision, boolean followsFragment,
      boolean hasMoreFragments) {
    this.watcher = watcher;
    this.first = first;
    this.count = count;
    this.bytes = bytes;
    this.headerRevision = headerRevision;
    this.followsFragment = followsFragment;
    this.hasMoreFragments = hasMoreFragments;
    this.earlierEventRevision = watcher.eventRevision;
    this.start = new Mark(first, 0);
    this.end = start;
  }

  /// Whether a view with that compacted revision has the events and their previous values.
  boolean outlasts(long compactRevision) {
    return compactRevision < first.main();
  }

  /// Reads `length` bytes from `offset` on, which is not below that of the last read.
  ///
  /// @param cutsEvents if false, `offset` is the start of an event, and the last event is completed
  Encoded read(KvView view, int offset, int length, boolean cutsEvents) throws CorruptionException {
    start = end.offset() <= offset ? end : start;
    ProtoWriter out = new ProtoWriter(length);
    view.forEachChange(start.change(), headerRevision, change -> append(change, view, out, offset, length));
    Encoded events = out.finish();
    int skipped = offset - start.offset();
    Invariant.check(
        skipped + length <= events.size() && start.offset() + events.size() <= bytes,
        "the store has the events that were measured");
    return cutsEvents && length < events.size() ? Encoded.wrap(events.slice(skipped, length).toByteArray()) : events;
  }

  /// @return whether more events are needed
  private boolean append(Event change, KvView view, ProtoWriter out, int offset, int length)
      throws CorruptionException {
    WatchFilter filter = watcher.filter;
    if (!filter.acceptsTypeOf(change) || !filter.keys().contains(change.key())) {
      return true;
    }
    WatchEvent event = new WatchEvent(change, filter.prevKv() ? view.previous(change) : null);
    int begin = start.offset() + out.size();
    int next = begin + event.size(filter.prevKv());
    Mark behind = new Mark(new Revision(change.main(), change.sub() + 1), next);
    if (next <= offset) {
      start = behind;
    } else {
      event.writeTo(out, filter.prevKv());
    }
    end = next <= offset + length ? behind : new Mark(event.position(), begin);
    return next < offset + length;
  }
}
