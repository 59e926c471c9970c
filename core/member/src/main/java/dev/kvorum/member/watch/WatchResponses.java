package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.watch.WatchMemory.SharedEvents;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Encodes watch responses. Watchers of one key mostly get the same events, so the encoded runs of a batch are
/// kept and spliced into the next watcher's response as they are. Owned by the watch loop.
final class WatchResponses {
  /// The gRPC clients of Java, Python and Rust refuse a message above 4 MiB by default.
  private static final int MERGED_BYTES_MAX = 1 << 20;
  private static final int FIRST_BUFFER_BYTES_MAX = 1 << 20;

  /// The fields before the events.
  private static final int HEAD_BYTES_MAX = 128;

  /// A [ProtoWriter] grows if it lacks room for the longest possible tag and length.
  private static final int SLACK_BYTES = 16;

  private final Headers headers;
  private final int fragmentBytesMax;
  private final WatchMemory memory;
  private Map<Run, SharedEvents> runs = new HashMap<>();

  /// The hash reads only both ends, because every watcher looks its run up.
  private record Run(List<WatchEvent> events, boolean prevKv) {
    @Override
    public int hashCode() {
      return 31 * (31 * events.getFirst().hashCode() + events.getLast().hashCode()) + events.size();
    }

    @Override
    public boolean equals(Object other) {
      if (!(other instanceof Run run) || prevKv != run.prevKv || events.size() != run.events.size()) {
        return false;
      }
      for (int i = 0; i < events.size(); i++) {
        if (!events.get(i).equals(run.events.get(i))) {
          return false;
        }
      }
      return true;
    }
  }

  /// @param fragmentBytesMax above this a response of a fragmenting watcher is cut
  WatchResponses(Headers headers, int fragmentBytesMax, WatchMemory memory) {
    this.headers = headers;
    this.fragmentBytesMax = fragmentBytesMax;
    this.memory = memory;
  }

  /// The bytes of events that fit into any fragment.
  int fragmentEventBytes() {
    return fragmentBytesMax - HEAD_BYTES_MAX;
  }

  Encoded created(long id, long revision) {
    return encode(about(id, revision).setCreated(true));
  }

  /// The answer to a create that is refused; the stream goes on.
  Encoded refused(long revision, String reason) {
    return encode(about(-1, revision).setCreated(true).setCanceled(true).setCancelReason(reason));
  }

  /// @param reason empty if the client has asked for it
  Encoded cancelled(long id, long revision, String reason) {
    return encode(about(id, revision).setCanceled(true).setCancelReason(reason));
  }

  /// Cancels a watcher whose next revision has been compacted.
  Encoded compacted(long id, long compactRevision) {
    return encode(about(id, 0).setCanceled(true).setCompactRevision(compactRevision));
  }

  /// All events up to `revision` have been sent to watcher `id` (-1: to all of the stream).
  Encoded progress(long id, long revision) {
    return encode(about(id, revision));
  }

  private WatchResponse.Builder about(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(headers.at(revision)).setWatchId(id);
  }

  private static Encoded encode(WatchResponse.Builder response) {
    return Encoded.wrap(response.build().toByteArray());
  }

  /// Queues whole revisions, and moves the cursor behind them. They share a response up to [#MERGED_BYTES_MAX].
  ///
  /// @param headerRevision of each response; 0 for the revision of the response's last event
  void send(Watcher watcher, List<WatchEvent> events, long headerRevision) {
    for (int from = 0, to; from < events.size(); from = to) {
      to = cut(events, from, watcher.filter.prevKv(), MERGED_BYTES_MAX, false);
      sendResponse(watcher, events.subList(from, to), Math.max(headerRevision, events.get(to - 1).revision()));
      watcher.delivered(events.get(from).revision(), events.get(to - 1).revision());
    }
  }

  /// A large response is cut where etcd cuts it, if the watcher has asked for fragments.
  private void sendResponse(Watcher watcher, List<WatchEvent> events, long revision) {
    boolean prevKv = watcher.filter.prevKv();
    long bytesMax =
        watcher.fragment ? fragmentBytesMax - 1 - events(watcher.id, revision, Encoded.EMPTY, true).size() : 0;
    for (int from = 0, to; from < events.size(); from = to) {
      to = watcher.fragment ? cut(events, from, prevKv, bytesMax, true) : events.size();
      SharedEvents run = runs.computeIfAbsent(new Run(events.subList(from, to), prevKv), this::encodeRun);
      int bytes = run.bytes.size();
      EventSpan span =
          new EventSpan(watcher, events.get(from).position(), to - from, bytes, revision, from > 0, to < events.size());
      QueuedResponse response = new QueuedResponse(memory, span, false);
      response.hold(events(span, run.bytes), bytes, bytes < ProtoWriter.SPLICE_BYTES_MIN ? null : run);
      watcher.session.outbox.queue(response);
    }
  }

  /// The end of the longest run from `from` on that fits into `bytesMax`, or else of the shortest run.
  private static int cut(List<WatchEvent> events, int from, boolean prevKv, long bytesMax, boolean splitsRevisions) {
    long bytes = 0;
    int end = from;
    for (int i = from; i < events.size(); i++) {
      if (i > from && (splitsRevisions || events.get(i).revision() != events.get(i - 1).revision())) {
        end = i;
      }
      bytes += events.get(i).size(prevKv);
      if (bytes > bytesMax && end > from) {
        return end;
      }
    }
    return events.size();
  }

  /// @param run the first or all of the encoded `events` fields, tags included
  Encoded events(EventSpan span, Encoded run) {
    return events(span.watcher.id, span.headerRevision, run, span.hasMoreFragments);
  }

  private Encoded events(long id, long revision, Encoded run, boolean fragment) {
    ProtoWriter out = new ProtoWriter(64 + (run.size() < ProtoWriter.SPLICE_BYTES_MIN ? run.size() : 0));
    headers.write(out, WatchResponse.HEADER_FIELD_NUMBER, revision);
    out.number(WatchResponse.WATCH_ID_FIELD_NUMBER, id);
    out.flag(WatchResponse.FRAGMENT_FIELD_NUMBER, fragment);
    out.append(run);
    return out.finish();
  }

  /// The encoded `events` fields, tags included.
  private SharedEvents encodeRun(Run run) {
    long copiedBytes = SLACK_BYTES;
    for (WatchEvent event : run.events()) {
      copiedBytes += event.copiedSize(run.prevKv());
    }
    ProtoWriter out = new ProtoWriter((int) Math.min(copiedBytes, FIRST_BUFFER_BYTES_MAX));
    for (WatchEvent event : run.events()) {
      event.writeTo(out, run.prevKv());
    }
    return memory.share(out.finish());
  }

  /// Forgets the runs, so that their events can be collected.
  void endBatch() {
    if (!runs.isEmpty()) {
      runs = new HashMap<>();
    }
  }
}
