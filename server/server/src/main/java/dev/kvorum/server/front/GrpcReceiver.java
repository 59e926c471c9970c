package dev.kvorum.server.front;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.server.http2.StreamListener;
import dev.kvorum.server.net.SpilledRequest;
import io.netty.buffer.ByteBuf;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the events of a stream into those of its call. An exception of the handler ends only that call.
final class GrpcReceiver implements StreamListener {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcReceiver.class);

  private final GrpcCall call;
  private final MessageReader messages;
  /// Null if the handler failed to start the call.
  private @Nullable CallListener listener;

  private boolean hasReceivedMessage;

  /// @param gzip whether the client has announced that it compresses with gzip
  GrpcReceiver(GrpcCall call, int messageBytesMax, boolean gzip) {
    this.call = call;
    this.messages = new MessageReader(call.account(), this::newSpilled, messageBytesMax, gzip);
  }

  private SpilledRequest newSpilled() {
    return new SpilledRequest(call.channel(), this::refuse);
  }

  void start(Function<GrpcCall, CallListener> handler) {
    try {
      listener = handler.apply(call);
      if (!call.account().requestGrewTo(0)) {
        fail(MemoryBudget.refusal());
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  @Override
  public void onData(ByteBuf data) {
    try {
      while (listener != null && call.wantsMessage() && data.isReadable()) {
        byte[] message = messages.read(data);
        if (message != null) {
          deliver(listener, message);
        }
      }
    } catch (RuntimeException e) {
      fail(e);
    }
    if (call.hasEnded()) {
      data.skipBytes(data.readableBytes());
    } else {
      call.expect(messages.announcedBytes());
    }
  }

  private void deliver(CallListener to, byte[] message) {
    hasReceivedMessage = true;
    call.countMessage();
    to.onMessage(message);
  }

  private void deliverWaiting(CallListener to, byte[] complete) {
    try {
      if (!call.hasEnded()) {
        deliver(to, messages.finish(complete));
        onEndOfData();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /// The temporary file cannot take the request. The call's own status comes first, so that it is counted.
  private void refuse() {
    call.account().refuse();
    call.close(MemoryBudget.refusal().code(), MemoryBudget.refusal().text());
  }

  /// A call holds its only request until the client has ended the stream.
  @Override
  public long unfinishedBytes() {
    long forCall = hasReceivedMessage ? 0 : CallAccount.CALL_BYTES + call.headers().sizeBytes();
    return call.wantsMessage() ? forCall + call.account().requestBytes() : 0;
  }

  @Override
  public void spillRequest() {
    if (!call.hasEnded() && messages.receivedBytes() > CallAccount.KEPT_BYTES) {
      call.account().beginWait();
      if (call.account().isWaiting()) {
        messages.spill();
      }
    }
  }

  @Override
  public boolean holdsBudget() {
    return call.account().holdsBudget();
  }

  @Override
  public void onOutputSpilled() {
    call.account().outputSpilled();
  }

  @Override
  public void onEndOfData() {
    if (listener == null || call.hasEnded()) {
      return;
    }
    try {
      if (messages.isBetweenMessages()) {
        listener.onHalfClose();
      } else if (messages.hasWaiting()) {
        CallListener to = listener;
        Runnable deliver = () -> messages.takeWaiting(complete -> deliverWaiting(to, complete));
        call.account().awaitRoom(messages.neededBytes(), call.loop(), deliver, this::fail);
      } else {
        call.close(GrpcCode.INTERNAL, "unexpected EOF");
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  @Override
  public void onWritable() {
    try {
      if (listener != null && !call.hasEnded()) {
        listener.onReady();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /// A client whose own timer is a little late would report a reset as `CANCELLED`.
  @Override
  public void onDeadline() {
    call.close(GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded");
  }

  @Override
  public void onClosed() {
    messages.discard();
    call.account().close();
    try {
      if (listener != null) {
        listener.onClosed();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void fail(RuntimeException cause) {
    messages.discard();
    if (cause instanceof EtcdException refusal) {
      call.close(refusal.code(), refusal.text());
    } else {
      LOG.atError().addKeyValue("method", call.method()).setCause(cause).log("a call could not be served");
      call.close(GrpcCode.UNKNOWN, "Application error processing RPC");
    }
  }
}
