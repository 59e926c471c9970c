package dev.kvorum.proxy;

import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call to a member. It is never repeated, because only the client knows whether that is safe.
///
/// Owned by the loop of its listener. Until a member is connected, the call keeps its requests.
final class UpstreamCall {
  private final Members members;
  private final Head head;
  private final Executor owner;
  private final ResponseReader.Listener listener;
  private final ResponseReader responses;
  private final List<Consumer<UpstreamConnection.Stream>> unsent = new ArrayList<>();
  private UpstreamConnection.@Nullable Stream stream;
  private int windowBytes = UpstreamConnection.STREAM_WINDOW_BYTES;
  private boolean isCancelled;

  /// What a call starts with.
  ///
  /// @param deadline passed on to the member; the caller must cancel the call when it expires
  /// @param isPatient whether the call keeps waiting after all members have failed
  record Head(String method, Metadata metadata, @Nullable Deadline deadline, boolean isPatient) {}

  /// See [Members#call].
  UpstreamCall(Members members, Head head, Executor owner, ResponseReader.Listener listener) {
    this.members = members;
    this.head = head;
    this.owner = owner;
    this.listener = listener;
    this.responses = new ResponseReader(listener, bytes -> submit(open -> open.consumed(bytes)), this::cancel);
  }

  boolean isPatient() {
    return head.isPatient();
  }

  /// Any thread.
  void startOn(UpstreamConnection connection) {
    owner.execute(() -> open(connection));
  }

  /// Any thread.
  void fail(Status why) {
    owner.execute(() -> cancel(why));
  }

  /// On the owner's loop.
  void open(UpstreamConnection connection) {
    if (isCancelled) {
      return;
    }
    stream =
        connection.open(
            UpstreamHeaders.request(connection.member(), head.method(), head.metadata(), head.deadline()),
            new UpstreamConnection.Receiver() {
              @Override
              public void onData(byte[] data) {
                owner.execute(() -> responses.add(data));
              }

              @Override
              public void onEnd(Status status) {
                owner.execute(() -> responses.end(status));
              }
            });
    unsent.forEach(this::submit);
    unsent.clear();
  }

  void send(byte[] request) {
    int bytesMax = members.traffic().requestBytesMax();
    if (request.length > bytesMax) {
      String text = "trying to send message larger than max (" + request.length + " vs. " + bytesMax + ")";
      cancel(Status.RESOURCE_EXHAUSTED.withDescription(text));
      return;
    }
    byte[] prefix = ByteBuffer.allocate(ResponseReader.PREFIX_BYTES).putInt(1, request.length).array();
    ByteBuf data = Unpooled.wrappedBuffer(prefix, request);
    submit(open -> open.send(data, false));
  }

  /// Runs `then` when the last request has left, unless the call ends before.
  void whenSent(Runnable then) {
    submit(open -> open.whenSent(() -> owner.execute(then)));
  }

  void halfClose() {
    submit(open -> open.send(Unpooled.EMPTY_BUFFER, true));
  }

  /// See [ResponseReader#resume].
  void resume() {
    responses.resume();
  }

  /// Lets the member send `bytes` ahead of the listener. Only after a message has started.
  void widenWindowTo(long bytes) {
    int added = (int) Math.min(bytes, UpstreamConnection.WINDOW_BYTES_MAX) - windowBytes;
    if (added > 0) {
      windowBytes += added;
      submit(open -> open.widenWindow(added));
    }
  }

  /// Ends the call, unless it has ended. The listener gets `why` in a later task.
  void cancel(Status why) {
    if (responses.stop()) {
      isCancelled = true;
      unsent.clear();
      members.forget(this);
      if (stream != null) {
        stream.cancel();
      }
      owner.execute(() -> listener.onClose(why));
    }
  }

  private void submit(Consumer<UpstreamConnection.Stream> output) {
    if (isCancelled) {
      return;
    }
    if (stream == null) {
      unsent.add(output);
    } else {
      output.accept(stream);
    }
  }
}
