package dev.kvorum.client.rpc;

import dev.kvorum.testing.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A server that says frame by frame what a test has it say, right or wrong.
final class ScriptedServer implements AutoCloseable {
  private static final int PATIENCE_MILLIS = 20_000;
  private static final int PREFACE_BYTES = 24;

  private final ServerSocket entrance;

  ScriptedServer() throws IOException {
    entrance = new ServerSocket(Ports.reserve(), 50, InetAddress.getLoopbackAddress());
    entrance.setSoTimeout(PATIENCE_MILLIS);
  }

  ClusterSettings settings() {
    return ClusterSettings.of(List.of(endpoint()));
  }

  String endpoint() {
    return "127.0.0.1:" + entrance.getLocalPort();
  }

  /// Accepts the next client, whose responses the test scripts.
  Talk accept() throws IOException {
    Socket socket = entrance.accept();
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(PATIENCE_MILLIS);
    return new Talk(socket);
  }

  /// The next client, after the greetings.
  Talk greet() throws IOException {
    Talk talk = accept();
    talk.send(Frame.SETTINGS, 0, 0);
    return talk;
  }

  @Override
  public void close() throws IOException {
    entrance.close();
  }

  /// A connection with one client.
  static final class Talk implements AutoCloseable {
    private final Socket socket;
    private final FrameReader frames;

    private Talk(Socket socket) throws IOException {
      this.socket = socket;
      socket.getInputStream().readNBytes(PREFACE_BYTES);
      this.frames = new FrameReader(socket.getInputStream());
    }

    void send(int type, int flags, int stream, byte... payload) throws IOException {
      ByteArrayOutputStream frame = new ByteArrayOutputStream();
      Frame.head(frame, type, flags, stream, payload.length);
      frame.writeBytes(payload);
      raw(frame.toByteArray());
    }

    void raw(byte... bytes) throws IOException {
      socket.getOutputStream().write(bytes);
    }

    /// Waits for a frame of this type. @return its payload
    byte[] await(int type) throws IOException {
      byte[] payload;
      do {
        payload = next();
      } while (type() != type);
      return payload;
    }

    /// Waits for any frame. @return its payload
    byte[] next() throws IOException {
      frames.next();
      byte[] payload = new byte[frames.payload().remaining()];
      frames.payload().get(payload);
      return payload;
    }

    int type() {
      return frames.type();
    }

    boolean has(int flag) {
      return frames.has(flag);
    }

    /// Waits for a call. @return its stream
    int awaitCall() throws IOException {
      await(Frame.HEADERS);
      return frames.stream();
    }

    int stream() {
      return frames.stream();
    }

    /// Returns when the client has handled all frames that were sent before. Skips the client's other frames.
    void sync() throws IOException {
      send(Frame.PING, 0, 0, new byte[8]);
      do {
        await(Frame.PING);
      } while (!frames.has(Frame.ACK));
    }

    /// Waits until the client has gone.
    void awaitEnd() throws IOException {
      socket.getInputStream().readAllBytes();
    }

    void headers(int stream) throws IOException {
      send(Frame.HEADERS, Frame.END_HEADERS, stream, block(":status", "200", "content-type", "application/grpc"));
    }

    void message(int stream, String text) throws IOException {
      send(Frame.DATA, 0, stream, framed(text));
    }

    /// @param more headers, each name followed by its value
    void trailers(int stream, String... more) throws IOException {
      send(Frame.HEADERS, Frame.END_HEADERS | Frame.END_STREAM, stream, block(more));
    }

    void answer(int stream, String text) throws IOException {
      headers(stream);
      message(stream, text);
      trailers(stream, "grpc-status", "0");
    }

    void goAway(int lastStream, String why) throws IOException {
      goAway(lastStream, Frame.NO_ERROR, why);
    }

    void goAway(int lastStream, int errorCode, String why) throws IOException {
      byte[] text = why.getBytes(StandardCharsets.UTF_8);
      byte[] payload = ByteBuffer.allocate(8 + text.length).putInt(lastStream).putInt(errorCode).put(text).array();
      send(Frame.GOAWAY, 0, 0, payload);
    }

    /// Goes without a goodbye, as a process that is killed.
    void reset() throws IOException {
      socket.setOption(StandardSocketOptions.SO_LINGER, 0);
      socket.close();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  static byte[] framed(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(bytes.length).put(bytes).array();
  }

  static byte[] block(String... namesAndValues) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      HeaderBlock.write(block, namesAndValues[i], namesAndValues[i + 1]);
    }
    return block.toByteArray();
  }
}
