package dev.kvorum.server.http2;

import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Queue;

/// Decides when the batch of a connection is written, and then reports the events that streams have deferred.
///
/// Output that a read causes is written at the end of that read. Any other output is written by a task at the end of
/// the event loop's queue, so all responses that are already in the queue share one write.
final class Flusher implements Runnable {
  /// After this many batches, the other connections of the event loop get their turn.
  private static final int BATCHES_PER_TURN = 16;

  final FrameWriter frames;
  final SendScheduler scheduler;
  final Channel channel;
  private final Queue<Http2Stream> deferred = new ArrayDeque<>();
  /// Whether a flush is running or is certain to follow.
  private boolean due;

  Flusher(Channel channel) {
    this.channel = channel;
    this.frames = new FrameWriter(channel, this::request);
    this.scheduler = new SendScheduler(frames);
  }

  /// Makes sure that a flush follows.
  void request() {
    if (!due) {
      due = true;
      channel.eventLoop().execute(this);
    }
  }

  /// The caller promises to call [#run], so no task is needed until then.
  void holdUntilRun() {
    due = true;
  }

  /// Has [Http2Stream#reportEvents] called after the next write.
  void defer(Http2Stream stream) {
    deferred.add(stream);
    request();
  }

  @Override
  public void run() {
    due = true;
    try {
      for (int i = 0; i < BATCHES_PER_TURN && hasWork(); i++) {
        scheduler.fillBatch();
        frames.flush();
        for (int left = deferred.size(); left > 0 && !deferred.isEmpty(); left--) {
          deferred.remove().reportEvents();
        }
      }
    } catch (RuntimeException | OutOfMemoryError e) { // direct memory has a limit of its own
      channel.pipeline().fireExceptionCaught(e);
    }
    due = false;
    if (hasWork()) {
      request();
    } else {
      frames.releaseLargeArray();
    }
  }

  private boolean hasWork() {
    return frames.canFlush() || !deferred.isEmpty() || scheduler.canSend();
  }
}
