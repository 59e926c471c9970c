package dev.kvorum.rig;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// The client side of a gRPC connection, frame by frame (RFC 9113), so that it can stop at any point. It obeys the
/// server's flow control, discards all responses, and never returns window to the server. One thread uses it.
final class RawHttp2 {
  private static final int FRAME_BYTES = 16_384;
  private static final int DEFAULT_WINDOW = 65_535;
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int WINDOW_UPDATE = 8;
  private static final int CONTINUATION = 9;
  private static final int ACK = 1;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final short INITIAL_WINDOW_SIZE = 4;

  private final DataInputStream in;
  private final OutputStream out;
  private final String scheme;
  private final String token;
  /// For each open stream: the window updates minus the bytes sent.
  private final Map<Integer, Long> streamCredits = new HashMap<>();
  private long connectionWindow = DEFAULT_WINDOW;
  private long initialWindow = DEFAULT_WINDOW;
  private boolean hasSettings;
  private int lastStream = -1;

  /// Exchanges the settings.
  ///
  /// @param hasWideWindows whether the server may send 2 GiB, or only the default of 64 KiB
  RawHttp2(Socket socket, boolean hasTls, String token, boolean hasWideWindows) throws IOException {
    this.token = token;
    in = new DataInputStream(socket.getInputStream());
    out = socket.getOutputStream();
    scheme = hasTls ? "https" : "http";
    int window = hasWideWindows ? Integer.MAX_VALUE : DEFAULT_WINDOW;
    out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    write(SETTINGS, 0, 0, ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(window).flip());
    if (hasWideWindows) {
      write(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(window - DEFAULT_WINDOW).flip());
    }
    while (!hasSettings) {
      readFrame();
    }
  }

  /// @param method such as `KV/Range`
  /// @return the stream
  int open(String method) throws IOException {
    lastStream += 2;
    streamCredits.put(lastStream, 0L);
    write(HEADERS, END_HEADERS, lastStream, ByteBuffer.wrap(headers(method).toByteArray()));
    return lastStream;
  }

  /// Sends about that many bytes of a header block, and not its end. No other frame may follow.
  void openUnfinished(String method, int bytes) throws IOException {
    ByteArrayOutputStream block = headers(method);
    while (block.size() < bytes) {
      addHeader(block, "note-" + block.size(), "x".repeat(8_000));
    }
    lastStream += 2;
    byte[] all = block.toByteArray();
    for (int at = 0; at < bytes; at += FRAME_BYTES) {
      ByteBuffer part = ByteBuffer.wrap(all, at, Math.min(FRAME_BYTES, bytes - at));
      write(at == 0 ? HEADERS : CONTINUATION, 0, lastStream, part);
    }
  }

  private ByteArrayOutputStream headers(String method) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    addHeader(block, ":method", "POST");
    addHeader(block, ":scheme", scheme);
    addHeader(block, ":path", "/etcdserverpb." + method);
    addHeader(block, ":authority", "127.0.0.1");
    addHeader(block, "content-type", "application/grpc");
    addHeader(block, "te", "trailers");
    if (!token.isEmpty()) {
      addHeader(block, "token", token);
    }
    return block;
  }

  /// A literal field without indexing (RFC 7541, section 6.2.2).
  private static void addHeader(ByteArrayOutputStream block, String name, String value) {
    block.write(0);
    for (String text : new String[] {name, value}) {
      block.write(Math.min(text.length(), 127));
      for (int rest = text.length() - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
        block.write(rest < 128 ? rest : (rest & 127) | 128);
      }
      block.writeBytes(text.getBytes(US_ASCII));
    }
  }

  /// Sends a message without its last `withheldBytes`. Waits for window, and gives up if the server resets the stream.
  void send(int stream, byte[] message, int withheldBytes, boolean endsStream) throws IOException {
    sendData(stream, ByteBuffer.allocate(5).put((byte) 0).putInt(message.length).flip());
    sendData(stream, ByteBuffer.wrap(message, 0, message.length - withheldBytes));
    if (endsStream) {
      write(DATA, END_STREAM, stream, ByteBuffer.allocate(0));
    }
  }

  private void sendData(int stream, ByteBuffer data) throws IOException {
    while (data.hasRemaining() && streamCredits.containsKey(stream)) {
      long window = Math.min(connectionWindow, initialWindow + streamCredits.getOrDefault(stream, 0L));
      int count = (int) Math.min(window, Math.min(FRAME_BYTES, data.remaining()));
      if (count <= 0) {
        readFrame();
        continue;
      }
      write(DATA, 0, stream, data.slice(data.position(), count));
      data.position(data.position() + count);
      connectionWindow -= count;
      streamCredits.merge(stream, (long) -count, Long::sum);
    }
  }

  /// Reads frames and answers pings, until the connection ends with an exception.
  void readForever() throws IOException {
    while (true) {
      readFrame();
    }
  }

  private void readFrame() throws IOException {
    int lengthAndType = in.readInt();
    int flags = in.readUnsignedByte();
    int stream = in.readInt();
    ByteBuffer payload = ByteBuffer.allocate(lengthAndType >>> 8);
    in.readFully(payload.array());
    switch (lengthAndType & 0xff) {
      case SETTINGS -> {
        if (flags != ACK) {
          applySettings(payload);
        }
      }
      case PING -> write(PING, ACK, 0, payload);
      case RST_STREAM -> streamCredits.remove(stream);
      case WINDOW_UPDATE -> {
        int increment = payload.getInt();
        connectionWindow += stream == 0 ? increment : 0;
        streamCredits.computeIfPresent(stream, (_, credit) -> credit + increment);
      }
      default -> {}
    }
  }

  private void applySettings(ByteBuffer settings) throws IOException {
    while (settings.hasRemaining()) {
      short identifier = settings.getShort();
      int value = settings.getInt();
      initialWindow = identifier == INITIAL_WINDOW_SIZE ? value : initialWindow;
    }
    hasSettings = true;
    write(SETTINGS, ACK, 0, ByteBuffer.allocate(0));
  }

  private void write(int type, int flags, int stream, ByteBuffer payload) throws IOException {
    int length = payload.remaining();
    ByteBuffer frame = ByteBuffer.allocate(9 + length);
    out.write(frame.putInt(length << 8 | type).put((byte) flags).putInt(stream).put(payload).array());
    StalledClients.letOthersRun();
  }
}
