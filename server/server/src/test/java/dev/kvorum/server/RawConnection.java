package dev.kvorum.server;

import com.google.protobuf.MessageLite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// A connection on which a test says byte by byte what it likes, HTTP/1.1 or HTTP/2.
final class RawConnection implements AutoCloseable {
  /// HTTP/2's preface, with empty settings.
  static final byte[] PREFACE = join(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), frame(4, 0, 0, new byte[0]));

  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int END_STREAM = 1;
  private static final int ACKNOWLEDGED = 1;
  private static final int END_HEADERS = 4;
  private static final int PATIENCE_MILLIS = 20_000;

  private final Socket socket = new Socket();
  private int settingsHeard;

  RawConnection(InetSocketAddress address) throws IOException {
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.setTcpNoDelay(true);
    socket.connect(address, PATIENCE_MILLIS);
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }

  static byte[] frame(int type, int flags, int stream, byte[] payload) {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
    frame.put((byte) (payload.length >>> 16)).putShort((short) payload.length);
    frame.put((byte) type).put((byte) flags).putInt(stream).put(payload);
    return frame.array();
  }

  /// The headers of a call, each name followed by its value.
  static byte[] headers(int stream, String... namesAndValues) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      block.write(0); // a literal without indexing
      for (String text : new String[] {namesAndValues[i], namesAndValues[i + 1]}) {
        block.write(text.length());
        block.writeBytes(ascii(text));
      }
    }
    return frame(HEADERS, END_HEADERS, stream, block.toByteArray());
  }

  /// The headers of a gRPC call that may take an hour.
  static byte[] call(int stream, String method) {
    return headers(
        stream, ":method", "POST", ":scheme", "http", ":path", "/" + method, ":authority", "a", "content-type",
        "application/grpc", "te", "trailers", "grpc-timeout", "1H");
  }

  static byte[] message(int stream, MessageLite message, boolean last) {
    byte[] bytes = message.toByteArray();
    byte[] framed = ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(bytes.length).put(bytes).array();
    return frame(DATA, last ? END_STREAM : 0, stream, framed);
  }

  int localPort() {
    return socket.getLocalPort();
  }

  void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /// Says that nothing more will be sent.
  void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  /// Reads frames up to a message of `stream`, or its end if it has none. @return whether it was the end
  boolean awaitAnswer(int stream) throws IOException {
    InputStream in = socket.getInputStream();
    while (true) {
      byte[] head = in.readNBytes(9);
      if (head.length < 9) {
        throw new IOException("closed by the server");
      }
      int length = (head[0] & 0xFF) << 16 | (head[1] & 0xFF) << 8 | head[2] & 0xFF;
      in.readNBytes(length);
      settingsHeard += head[3] == SETTINGS && (head[4] & ACKNOWLEDGED) == 0 ? 1 : 0;
      boolean ends = (head[4] & END_STREAM) != 0;
      if (ByteBuffer.wrap(head).getInt(5) == stream && (head[3] == DATA || head[3] == HEADERS && ends)) {
        return ends;
      }
    }
  }

  /// How often the server has told its settings, up to what [#awaitAnswer] has read.
  int settingsHeard() {
    return settingsHeard;
  }

  /// Reads `count` bytes, or up to the end.
  String read(int count) throws IOException {
    return new String(socket.getInputStream().readNBytes(count), StandardCharsets.ISO_8859_1);
  }

  /// Reads to the end.
  String readAll() throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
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
