package dev.kvorum.member.watch;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.metrics.WatchMetrics;
import dev.kvorum.state.keys.KvView;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// What the parts of a [WatchHub] share.
///
/// @param views retains and returns the newest published view; the caller closes it
record WatchContext(
    Loop loop,
    Executor workers,
    Clock clock,
    Failpoints failpoints,
    Supplier<KvView> views,
    WatchResponses responses,
    WatchMemory memory,
    WatchMetrics metrics,
    BatchSizes batches) {
  private static final int PIECE_BYTES_PER_CHANGE = 256;

  /// The smallest window of the history, and the unit for the pieces of a large revision.
  int pieceBytes() {
    return Math.max(1, batches.changesHeld() * PIECE_BYTES_PER_CHANGE);
  }
}
