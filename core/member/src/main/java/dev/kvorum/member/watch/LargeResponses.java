package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.keys.KvView;
import java.util.LinkedHashSet;
import java.util.Set;

/// Sends each [LargeResponse] at the pace of its client. The responses take turns by piece, and wait in that order for
/// memory. Owned by the watch loop.
///
/// For a watcher with `fragment`, each piece is a fragment. For any other, the pieces are the chunks of one message.
final class LargeResponses {
  /// A piece has so many bytes for each of [BatchSizes#changesHeld].
  private static final long PIECE_BYTES_PER_CHANGE = 256;

  /// The largest message of gRPC, less room for the fields before the events.
  private static final long MESSAGE_BYTES_MAX = Integer.MAX_VALUE - 1024;

  private final WatchContext context;
  private final Watchers watchers;
  private final WatchEndings endings;
  private final HistoryReader reader;
  private final Set<LargeResponse> unfinished = new LinkedHashSet<>();

  LargeResponses(WatchContext context, Watchers watchers, WatchEndings endings) {
    this.context = context;
    this.watchers = watchers;
    this.endings = endings;
    this.reader = new HistoryReader(context);
  }

  /// Reserves the next place in the outbox for the revision at the watcher's cursor, and moves the cursor behind it.
  void start(Watcher watcher, EventWindow.Part part, KvView view) {
    WatchSession session = watcher.session;
    if (!watcher.fragment && part.bytes > MESSAGE_BYTES_MAX) {
      String text = "grpc: trying to send message larger than max (" + part.bytes + " vs. " + MESSAGE_BYTES_MAX + ")";
      endings.endStream(session, EtcdException.of(GrpcCode.RESOURCE_EXHAUSTED, text));
      return;
    }
    context.failpoints().reach(Failpoint.BEFORE_SEND_WATCH_RESPONSE);
    long pieceBytes = context.batches().changesHeld() * PIECE_BYTES_PER_CHANGE;
    LargeResponse response = new LargeResponse(watcher, part, view, pieceBytes);
    Invariant.check(session.outbox.large == null, "a stream has one large response at a time");
    session.outbox.large = response;
    unfinished.add(response);
    watcher.delivered(response.revision, response.revision);
    watchers.place(watcher, watcher.cursor());
    context.metrics().eventsSent(part.events);
  }

  /// Starts to read a piece if one is due, memory has room, and no read is in progress.
  void run() {
    if (reader.isBusy()) {
      return;
    }
    for (LargeResponse next : unfinished) {
      // A response of one piece does not keep its view until the client reads.
      if (!next.hasBegun || next.watcher.session.outbox.isEmptyOrAwaits()) {
        if (context.room().hasOrAwaits(next.nextPieceBytes())) {
          read(next);
        }
        return;
      }
    }
    context.room().stopWaiting();
  }

  private void read(LargeResponse response) {
    try (KvView newest = context.views().get()) {
      reader.start(response.viewAfter(newest), response.nextPieceBytes(), response::readPiece, () -> send(response));
    }
  }

  private void send(LargeResponse response) {
    Watcher watcher = response.watcher;
    Outbox outbox = watcher.session.outbox;
    if (outbox.dropsResponses()) {
      finish(outbox);
      return;
    }
    Encoded piece = response.takePiece();
    boolean hasMore = response.missingBytes > 0;
    if (!response.hasBegun || watcher.fragment) {
      piece = context.responses().events(watcher.id, watchers.revision(), piece, watcher.fragment && hasMore);
    }
    response.hasBegun = true;
    outbox.queue(piece, watcher.fragment ? 0 : (int) response.missingBytes, watcher.id, response.revision);
    unfinished.remove(response);
    unfinished.add(response);
    if (!hasMore) {
      finish(outbox);
    }
  }

  /// Ends the response of `outbox`, if it has one.
  void finish(Outbox outbox) {
    LargeResponse response = outbox.large;
    if (response != null) {
      unfinished.remove(response);
      response.close();
      response.keptBack.forEach(next -> outbox.queue(next, 0, 0, 0));
      outbox.large = null;
    }
  }

  /// After the loop has stopped.
  void close() {
    reader.close();
  }
}
