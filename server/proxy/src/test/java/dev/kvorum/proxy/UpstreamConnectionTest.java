package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.net.EventLoops;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.util.concurrent.EventExecutor;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The proxy's connection to a member whose frames the test writes.
class UpstreamConnectionTest {
  private static final int PATIENCE_MILLIS = 20_000;
  private static final int PREFACE_BYTES = 24;

  private final EventLoops loops = new EventLoops(1);
  private final EventExecutor loop = loops.next();
  private final BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
  private final Members members;
  private final Socket member;
  private final DataInputStream input;

  UpstreamConnectionTest() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      listener.setSoTimeout(PATIENCE_MILLIS);
      int port = listener.getLocalPort();
      members = new Members(List.of("127.0.0.1:" + port), TestProxy.config(port), loops);
      member = listener.accept();
    }
    member.setSoTimeout(PATIENCE_MILLIS);
    member.setTcpNoDelay(true);
    input = new DataInputStream(member.getInputStream());
    input.skipNBytes(PREFACE_BYTES);
  }

  @AfterEach
  void stop() throws IOException {
    members.close();
    member.close();
    loops.end();
  }

  private UpstreamCall call() throws Exception {
    return loop.submit(this::callOnLoop).get();
  }

  private UpstreamCall callOnLoop() {
    ResponseReader.Listener listener =
        new ResponseReader.Listener() {
          @Override
          public void onMessage(byte[] message) {}

          @Override
          public void onClose(Status status) {
            ends.add(status);
          }
        };
    UpstreamCall.Head head = new UpstreamCall.Head(JoinedWatches.METHOD, new Metadata(), null, false);
    return members.call(head, loop, listener);
  }

  private void write(byte type, int stream, byte[] payload) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(Http2CodecUtil.FRAME_HEADER_LENGTH + payload.length);
    frame.putInt((payload.length << Byte.SIZE) | type).put((byte) 0).putInt(stream).put(payload);
    member.getOutputStream().write(frame.array());
  }

  private void allowStreams(int count) throws IOException {
    ByteBuffer setting = ByteBuffer.allocate(Http2CodecUtil.SETTING_ENTRY_LENGTH);
    setting.putChar(Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS).putInt(count);
    write(Http2FrameTypes.SETTINGS, 0, setting.array());
  }

  /// Reads until the proxy opens a stream, and returns its ID.
  private int nextStream() throws IOException {
    while (true) {
      int lengthAndType = input.readInt();
      input.skipNBytes(1);
      int stream = input.readInt();
      input.skipNBytes(lengthAndType >>> Byte.SIZE);
      if ((byte) lengthAndType == Http2FrameTypes.HEADERS) {
        return stream;
      }
    }
  }

  /// etcd resets each stream that it ends before its client does, such as all watches when the leader is lost.
  @Test
  void manyResetStreamsDoNotEndTheConnection() throws Exception {
    allowStreams(100);

    for (int i = 0; i < 300; i++) {
      call();
      byte[] code = ByteBuffer.allocate(Integer.BYTES).putInt((int) Http2Error.NO_ERROR.code()).array();
      write(Http2FrameTypes.RST_STREAM, nextStream(), code);

      assertThat(ends.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS))
          .extracting(Status::getDescription)
          .isEqualTo("the member has reset the call: NO_ERROR");
    }
  }

  /// Netty answers a frame for a stream that it has closed with a reset, and by default allows itself 200.
  @Test
  void framesOnTheirWayToManyCancelledCallsDoNotEndTheConnection() throws Exception {
    allowStreams(100);

    for (int i = 0; i < 300; i++) {
      UpstreamCall call = call();
      int id = nextStream();
      loop.submit(() -> call.cancel(Status.CANCELLED)).get();
      call();
      int next = nextStream();
      ends.clear();
      write(Http2FrameTypes.DATA, id, new byte[10]);
      write(Http2FrameTypes.RST_STREAM, next, new byte[Integer.BYTES]);

      assertThat(ends.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS))
          .extracting(Status::getDescription)
          .isEqualTo("the member has reset the call: NO_ERROR");
    }
  }

  @Test
  void aCallThatIsCancelledBeforeItsTurnIsNotSent() throws Exception {
    allowStreams(100);
    call();
    nextStream();

    loop.submit(() -> callOnLoop().cancel(Status.CANCELLED)).get();
    call();
    write(Http2FrameTypes.RST_STREAM, nextStream(), new byte[Integer.BYTES]);

    assertThat(ends.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(Status.CANCELLED);
    assertThat(ends.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS))
        .extracting(Status::getDescription)
        .isEqualTo("the member has reset the call: NO_ERROR");
  }

  @Test
  void aCallThatWaitsForAStreamStartsWhenAnotherIsCancelled() throws Exception {
    allowStreams(1);
    UpstreamCall first = call();
    int firstId = nextStream();
    call();

    loop.execute(() -> first.cancel(Status.CANCELLED));

    assertThat(nextStream()).isGreaterThan(firstId);
  }
}
