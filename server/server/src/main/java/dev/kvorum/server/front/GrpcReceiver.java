package dev.kvorum.server.front;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.server.http2.StreamListener;
import dev.kvorum.server.net.Sender;
import io.netty.buffer.ByteBuf;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the events of a stream into those of its call. An exception of the handler ends only that call.
final class GrpcReceiver implements StreamListener, Sender.Request {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcReceiver.class);

  private final GrpcCall call;
  private final MessageReader messages;
  private final Sender sender;
  /// Null if the handler failed to start the call.
  private @Nullable CallListener listener;

  private boolean hasReceivedMessage;
  /// Null unless the request needs one.
  private Sender.@Nullable Permit permit;

  private boolean isHeldBack;

  GrpcReceiver(GrpcCall call, MessageReader messages, Sender sender) {
    this.call = call;
    this.messages = messages;
    this.sender = sender;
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
          hasReceivedMessage = true;
          received(message.length);
          call.countMessage();
          listener.onMessage(message);
        }
      }
    } catch (RuntimeException e) {
      fail(e);
    }
    if (call.hasEnded()) {
      data.skipBytes(data.readableBytes());
    } else {
      if (askForRoom(messages.announcedBytes()) instanceof Sender.Permit asked && asked.isWaiting()) {
        isHeldBack = true;
        call.account().beginWait();
      }
      expectRest();
    }
  }

  /// @return null if the request needs no permit, or has asked before
  private Sender.@Nullable Permit askForRoom(long bytes) {
    if (permit != null || !Sender.needsPermit(call.method(), bytes) || !call.account().mayWait()) {
      return null;
    }
    permit = sender.ask(this, bytes);
    return permit;
  }

  private void received(int bytes) {
    askForRoom(bytes);
    if (permit != null) {
      permit.received();
    }
    if (isHeldBack) {
      resume();
    }
  }

  private void expectRest() {
    if (isHeldBack) {
      call.holdBack();
    } else {
      call.expect(messages.announcedBytes(), messages.missingBytes());
    }
  }

  @Override
  public void resume() {
    isHeldBack = false;
    call.account().endWait();
    expectRest();
  }

  @Override
  public void refuse() {
    call.account().refuseWaiting();
    fail(MemoryBudget.refusal());
  }

  /// A call holds its only request until the client has ended the stream.
  @Override
  public long unfinishedBytes() {
    long forCall = hasReceivedMessage ? 0 : CallAccount.CALL_BYTES + call.headers().sizeBytes();
    return call.wantsMessage() && !isHeldBack ? forCall + call.account().requestBytes() : 0;
  }

  @Override
  public void onEndOfData() {
    if (listener == null || call.hasEnded()) {
      return;
    }
    try {
      if (messages.isBetweenMessages()) {
        listener.onHalfClose();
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
    call.account().close();
    if (permit != null) {
      permit.close();
    }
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
