package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Cancellable;
import dev.kvorum.state.keys.KvView;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the stored responses of outboxes in pieces, at the pace of their clients. These are revisions that are too
/// large for an [EventWindow], and responses that had begun before an [Eviction]. Owned by the watch loop.
///
/// A piece is one chunk at first and after an eviction, and doubles with each one that the client takes. So slow
/// clients do not fill the memory again at once.
///
/// Each such outbox has a view, which is renewed so that a slow client does not prevent the reuse of db pages. If a
/// compaction reaches its events, the outbox keeps the last view that has them.
final class PieceReader {
  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The largest piece, in units of [WatchContext#pieceBytes].
  private static final int GROWTH_MAX = 4;

  private final WatchContext context;
  private final HistoryReader reader;
  private final Map<Outbox, KvView> views = new LinkedHashMap<>();
  /// The outboxes whose clients wait for a piece.
  private final SequencedSet<Outbox> due = new LinkedHashSet<>();
  private @Nullable Cancellable renewal;

  PieceReader(WatchContext context) {
    this.context = context;
    this.reader = new HistoryReader(context);
  }

  /// Gives `outbox` a view that has its stored responses, or takes its view if it has none.
  ///
  /// @param newer has these responses, unless the outbox's present view has them
  void update(Outbox outbox, KvView newer) {
    EventSpan stored = outbox.isClosed ? null : outbox.firstStored();
    KvView old = views.get(outbox);
    outbox.hasView = stored != null;
    outbox.keepsOldView =
        stored != null && old != null && !stored.outlasts(newer.compactRevision())
            && newer.compactRevision() != old.compactRevision();
    if (stored == null) {
      views.remove(outbox);
      due.remove(outbox);
    } else if (!outbox.keepsOldView) {
      views.put(outbox, newer.retain());
    }
    if (old != null && !outbox.keepsOldView) {
      old.close();
    }
    if (renewal == null && !views.isEmpty()) {
      renewal = context.loop().schedule(RENEWAL_NANOS, this::renewOnTime);
    }
  }

  private void renewOnTime() {
    renewal = null;
    renewViews();
  }

  void renewViews() {
    List.copyOf(views.keySet()).forEach(this::renewView);
  }

  private void renewView(Outbox outbox) {
    try (KvView newest = context.views().get()) {
      update(outbox, newest);
    }
  }

  /// The transport has taken all that was in memory of a stored response.
  void readOn(Outbox outbox) {
    if (outbox.hasView) {
      due.add(outbox);
      renewView(outbox);
    }
  }

  /// Starts to read a piece if one is due and no read is in progress.
  ///
  /// @param makeRoom runs before the piece enters its outbox
  void run(Runnable makeRoom) {
    while (!reader.isBusy() && !due.isEmpty()) {
      Outbox outbox = due.removeFirst();
      QueuedResponse response = outbox.first();
      if (response != null && response.events != null && response.needsPiece()) {
        read(outbox, response, response.events, makeRoom);
      }
    }
  }

  private void read(Outbox outbox, QueuedResponse response, EventSpan events, Runnable makeRoom) {
    boolean cutsEvents = outbox.chunkBytes > 0;
    int unread = response.unreadBytes();
    int length = Math.min(unread, cutsEvents ? growPiece(events, outbox.chunkBytes) : wholeEventsBytes(events));
    reader.start(
        Objects.requireNonNull(views.get(outbox)),
        view -> events.read(view, events.bytes - unread, length, cutsEvents),
        piece -> {
          makeRoom.run();
          if (!response.isDropped && !outbox.dropsResponses()) {
            Encoded next = response.hasBegun() ? piece : context.responses().events(events, piece);
            response.hold(next, piece.size(), null);
            outbox.outlet.run();
          }
        });
  }

  private int growPiece(EventSpan events, int chunkBytes) {
    int bytes = Math.max(events.pieceBytes, chunkBytes);
    events.pieceBytes = Math.min(2 * bytes, GROWTH_MAX * context.pieceBytes());
    return bytes;
  }

  /// Clients of the JSON gateway take each piece for a message, so only a very large one is cut.
  private int wholeEventsBytes(EventSpan events) {
    boolean isWhole = events.watcher.fragment || events.bytes <= GROWTH_MAX * context.pieceBytes();
    return isWhole ? events.bytes : context.pieceBytes();
  }

  void close(Outbox outbox) {
    due.remove(outbox);
    KvView view = views.remove(outbox);
    if (view != null) {
      view.close();
    }
    outbox.hasView = false;
  }

  /// After the loop has stopped.
  void close() {
    reader.close();
  }
}
