package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.StreamReply;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The response of a unary call, sent in chunks as fast as the client reads.
///
/// The methods of [StreamReply] are called by the producer, and all others on the call's loop.
final class ChunkedReply implements StreamReply<Encoded> {
  private final UnaryCall<?> owner;
  private final Call call;
  private final int size;
  private final StallTimer stalls;
  /// Chunks that wait for the call's loop.
  private final AtomicInteger queued = new AtomicInteger();
  private volatile Runnable onReady = () -> {};
  private volatile boolean finished;
  private volatile boolean hasStarted;
  private volatile boolean isStalled;
  /// Null until the final chunk. An earlier one is not kept, because its charge ends when it is sent or spilled.
  private @Nullable Encoded lastChunk;
  private long sentBytes;

  ChunkedReply(UnaryCall<?> owner, int size) {
    this.owner = owner;
    this.call = owner.call;
    this.size = size;
    this.stalls = new StallTimer(call, owner.services.stallNanos(), this::stalled);
  }

  @Override
  public void next(Encoded chunk) {
    queued.incrementAndGet();
    call.loop().dispatch(() -> send(chunk));
  }

  private void send(Encoded chunk) {
    if (finished) {
      return;
    }
    if (!hasStarted) {
      hasStarted = true;
      call.startMessage(size);
      call.account().awaitsClient();
      stalls.start();
    }
    sentBytes += chunk.size();
    lastChunk = sentBytes == size ? chunk : null;
    isStalled = false;
    stalls.progress();
    call.sendChunk(chunk);
    queued.decrementAndGet(); // only now does the call know whether it is still ready
    if (call.isReady()) {
      onReady.run();
    }
  }

  void ready() {
    isStalled = false;
    stalls.progress();
    onReady.run();
  }

  /// The call is closed.
  void cancel() {
    finish();
    onReady.run();
  }

  @Override
  public boolean isReady() {
    return !finished && queued.get() == 0 && (!hasStarted || call.isReady());
  }

  @Override
  public boolean isCancelled() {
    return finished;
  }

  @Override
  public void onReady(Runnable callback) {
    onReady = callback;
  }

  @Override
  public void complete() {
    call.loop().dispatch(this::succeed);
  }

  private void succeed() {
    Encoded last = lastChunk;
    if (last == null || sentBytes != size) {
      fail(GrpcCode.INTERNAL, "the response is not of the size announced");
    } else if (!finished) {
      finish();
      owner.succeed(last, size);
    }
  }

  @Override
  public void refuse(EtcdException why) {
    call.loop().dispatch(() -> fail(why.code(), why.text()));
  }

  private void stalled() {
    isStalled = true;
    onReady.run();
  }

  @Override
  public boolean isStalled() {
    return isStalled;
  }

  private void fail(GrpcCode code, String text) {
    if (finished) {
      return;
    }
    finish();
    if (hasStarted) {
      call.abort(code, text);
    } else {
      owner.end(code, text);
    }
  }

  /// Drops the last chunk, because the call lives until the client has read everything.
  private void finish() {
    finished = true;
    lastChunk = null;
    stalls.stop();
  }
}
