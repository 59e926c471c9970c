package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.Revision;
import java.util.ArrayList;
import java.util.List;

/// One watcher's events of one revision, which have been measured and are read from the store in pieces.
///
/// Each piece comes from the newest view, so a slow client does not prevent the reuse of db pages. If a compaction
/// reaches the revision, the response keeps the last view that has all its measured bytes.
///
/// Owned by the watch loop, and by a worker during [#readPiece].
final class LargeResponse {
  final Watcher watcher;
  final long revision;
  /// The bytes of the events that have not been read.
  long missingBytes;
  boolean hasBegun;
  /// The responses of the stream that follow it.
  final List<Encoded> keptBack = new ArrayList<>();

  private final long pieceBytes;
  private final int largestEventBytes;
  private KvView view;
  private int nextSub;
  private Encoded piece = Encoded.EMPTY;

  /// @param view in which `part` was measured
  LargeResponse(Watcher watcher, EventWindow.Part part, KvView view, long pieceBytes) {
    this.watcher = watcher;
    this.revision = watcher.cursor();
    this.missingBytes = part.bytes;
    this.pieceBytes = pieceBytes;
    this.largestEventBytes = part.largestEventBytes;
    this.view = view.retain();
    this.nextSub = part.firstSub;
  }

  /// The most that the next piece takes. An event is never split.
  long nextPieceBytes() {
    return Math.min(missingBytes, Math.max(pieceBytes, largestEventBytes));
  }

  /// The view for the next piece. The previous values need the revision before this one.
  KvView viewAfter(KvView newest) {
    if (newest.compactRevision() < revision) {
      view.close();
      view = newest.retain();
    }
    return view;
  }

  void readPiece(KvView from) throws CorruptionException {
    WatchFilter filter = watcher.filter;
    ProtoWriter out = new ProtoWriter((int) Math.min(missingBytes, pieceBytes));
    from.forEachChange(
        new Revision(revision, nextSub),
        revision,
        change -> {
          if (filter.acceptsTypeOf(change) && filter.keys().contains(change.key())) {
            WatchEvent event = new WatchEvent(change, filter.prevKv() ? from.previous(change) : null);
            if (out.size() > 0 && (long) out.size() + event.size(filter.prevKv()) > pieceBytes) {
              return false;
            }
            event.writeTo(out, filter.prevKv());
          }
          nextSub = change.sub() + 1;
          return out.size() < missingBytes;
        });
    piece = out.finish();
  }

  /// The `events` fields that [#readPiece] has read.
  Encoded takePiece() {
    Encoded taken = piece;
    piece = Encoded.EMPTY;
    missingBytes -= taken.size();
    Invariant.check(taken.size() > 0 && missingBytes >= 0, "a revision has the size that was measured");
    return taken;
  }

  void close() {
    view.close();
  }
}
