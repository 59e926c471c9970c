package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/// A call with any number of messages each way. It starts again only if the server has not processed it.
final class StreamingCall extends Exchange implements CallStream {
  private final Condition sent;
  private final Condition received;
  private final ArrayDeque<byte[]> unread = new ArrayDeque<>();
  private long unreadBytes;
  private @Nullable CallException failure;
  private @Nullable Future<?> limit;

  StreamingCall(Cluster cluster, String method, CallOptions options) {
    super(
        cluster,
        method,
        options,
        System.nanoTime() + (options.patience() == null ? 0 : options.patience().toNanos()));
    this.sent = cluster.lock.newCondition();
    this.received = cluster.lock.newCondition();
  }

  CallStream open() {
    cluster.lock.lock();
    try {
      if (options.patience() != null) {
        limit = cluster.after(options.patience().toNanos(), this::expireNow);
      }
      cluster.begin(this);
    } finally {
      cluster.lock.unlock();
    }
    return this;
  }

  private void expireNow() {
    cluster.lock.lock();
    try {
      expire();
    } finally {
      cluster.lock.unlock();
    }
  }

  @Override
  public void send(byte[] message) throws CallException {
    int bytesMax = cluster.settings().sendBytesMax();
    if (message.length > bytesMax) {
      throw Cluster.tooLarge(message.length, bytesMax);
    }
    byte[] framed = Outgoing.framed(message);
    cluster.lock.lock();
    try {
      requireOpen();
      outgoing.add(framed);
      flush();
      while (hasBegun() ? outgoing.isBacklogged() : outgoing.exceedsInitialWindow()) {
        requireOpen();
        sent.await();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      CallException why = canceled();
      end(why, true);
      throw why;
    } finally {
      cluster.lock.unlock();
    }
  }

  private void requireOpen() throws CallException {
    if (isOver()) {
      throw failure == null ? new CallException(GrpcCode.CANCELED, "the server has ended the call", true) : failure;
    }
  }

  private CallException canceled() {
    return new CallException(GrpcCode.CANCELED, "context canceled", mayBeProcessed());
  }

  @Override
  public void finish() {
    cluster.lock.lock();
    try {
      outgoing.finish();
      flush();
    } finally {
      cluster.lock.unlock();
    }
  }

  @Override
  public byte @Nullable [] next() throws CallException, InterruptedException {
    return next(Long.MAX_VALUE);
  }

  @Override
  public byte @Nullable [] next(Duration patience) throws CallException, InterruptedException {
    return next(patience.toNanos());
  }

  private byte @Nullable [] next(long patienceNanos) throws CallException, InterruptedException {
    cluster.lock.lockInterruptibly();
    try {
      long left = patienceNanos;
      while (unread.isEmpty() && !isOver()) {
        if (left <= 0) {
          throw deadlineExceeded(true); // the call goes on, so it may still be processed
        }
        left = received.awaitNanos(left);
      }
      byte[] message = unread.poll();
      if (message != null) {
        unreadBytes -= Outgoing.PREFIX_BYTES + message.length;
        widen();
      } else if (failure != null) {
        throw failure;
      }
      return message;
    } finally {
      cluster.lock.unlock();
    }
  }

  @Override
  public void abandon() {
    cluster.lock.lock();
    try {
      Connection silent = connection();
      if (isOver()) {
        close();
      } else if (silent == null) {
        String reason = String.valueOf(cluster.whyWaiting(this).getMessage());
        end(new CallException(GrpcCode.UNAVAILABLE, reason, false), true);
      } else {
        silent.probes().rating.watchWasSilent();
        end(new CallException(GrpcCode.UNAVAILABLE, "no response from " + silent.endpoint(), true), true);
      }
    } finally {
      cluster.lock.unlock();
    }
  }

  @Override
  public void close() {
    cluster.lock.lock();
    try {
      end(canceled(), true);
    } finally {
      cluster.lock.unlock();
    }
  }

  @Override
  void received(byte[] message) {
    unread.add(message);
    unreadBytes += Outgoing.PREFIX_BYTES + message.length;
    received.signal();
  }

  @Override
  void sent() {
    sent.signalAll();
  }

  @Override
  void ended(@Nullable CallException why) {
    failure = why;
    if (limit != null) {
      limit.cancel(false);
    }
    sent.signalAll();
    received.signalAll();
  }

  @Override
  boolean isFull() {
    return unreadBytes >= WINDOW_BYTES;
  }
}
