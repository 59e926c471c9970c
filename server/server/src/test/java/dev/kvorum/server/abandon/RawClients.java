package dev.kvorum.server.abandon;

import dev.kvorum.server.abandon.Transport.Client;
import dev.kvorum.server.abandon.Transport.Rpc;
import dev.kvorum.server.gateway.JsonClient;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Clients on plain sockets, one for each request. They do nothing that the test does not ask for: a client whose
/// deadline has passed neither resets its stream nor closes its socket.
public final class RawClients implements AutoCloseable {
  static final String NEXT_REQUEST = "GET /version HTTP/1.1\r\nHost: a\r\n\r\n";

  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final String TIMEOUT = Transport.TIMEOUT_MILLIS + "m";

  private final InetSocketAddress address;
  private final List<Socket> sockets = new ArrayList<>();

  public RawClients(InetSocketAddress address) {
    this.address = address;
  }

  /// gRPC clients that cancel, and that close their sockets.
  public List<Transport> grpc() {
    return List.of(rpc -> cancelling(grpc(rpc, false)), rpc -> grpc(rpc, false)::close);
  }

  public Transport grpcWithDeadline() {
    return rpc -> awaitingEnd(grpc(rpc, true));
  }

  List<Transport> json() {
    return List.of(
        json(rpc -> http1(rpc, "")::close),
        json(rpc -> http1(rpc, "")::shutdownOutput),
        json(
            rpc -> {
              Socket socket = http1(rpc, "");
              return () -> {
                write(socket, NEXT_REQUEST + NEXT_REQUEST);
                socket.close();
              };
            }),
        json(rpc -> cancelling(http2(rpc, false))),
        json(rpc -> webSocket(rpc)::close),
        json(
            rpc -> {
              Socket socket = webSocket(rpc);
              return () -> socket.getOutputStream().write(new byte[] {(byte) 0x88, (byte) 0x80, 0, 0, 0, 0});
            }));
  }

  List<Transport> jsonWithDeadline() {
    return List.of(
        json(rpc -> http1(rpc, "Grpc-Timeout: " + TIMEOUT + "\r\n").getInputStream()::read),
        json(rpc -> awaitingEnd(http2(rpc, true))));
  }

  private static Transport json(Transport transport) {
    return rpc -> JsonClient.pathOf(rpc.method()) == null ? null : transport.send(rpc);
  }

  Socket connect(String text) throws IOException {
    Socket socket = new Socket(address.getAddress(), address.getPort());
    sockets.add(socket);
    socket.setSoTimeout(20_000);
    write(socket, text);
    return socket;
  }

  static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(bytes(text));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  // ---- HTTP/1.1 ----

  private static String head(String method, Rpc rpc) {
    String token = rpc.token() == null ? "" : "Authorization: " + rpc.token() + "\r\n";
    return method + " " + JsonClient.pathOf(rpc.method()) + " HTTP/1.1\r\nHost: a\r\n" + token;
  }

  private Socket http1(Rpc rpc, String headers) throws IOException {
    String json = JsonClient.jsonOf(rpc.request());
    return connect(head("POST", rpc) + headers + "Content-Length: " + json.length() + "\r\n\r\n" + json);
  }

  private Socket webSocket(Rpc rpc) throws IOException {
    Socket socket =
        connect(
            head("GET", rpc) + "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
    for (int lastFour = 0; lastFour != 0x0d0a0d0a; ) {
      lastFour = lastFour << 8 | new DataInputStream(socket.getInputStream()).readUnsignedByte();
    }
    byte[] json = bytes(JsonClient.jsonOf(rpc.request()));
    ByteBuffer frame = ByteBuffer.allocate(8 + json.length).put((byte) 0x81).put((byte) 0xfe);
    socket.getOutputStream().write(frame.putShort((short) json.length).putInt(0).put(json).array());
    return socket;
  }

  // ---- HTTP/2 ----

  private Socket grpc(Rpc rpc, boolean hasDeadline) throws IOException {
    byte[] message = rpc.request().toByteArray();
    byte[] body = ByteBuffer.allocate(5 + message.length).put((byte) 0).putInt(message.length).put(message).array();
    return post(rpc, "/" + rpc.method(), "application/grpc", hasDeadline, body);
  }

  private Socket http2(Rpc rpc, boolean hasDeadline) throws IOException {
    byte[] body = bytes(JsonClient.jsonOf(rpc.request()));
    return post(rpc, String.valueOf(JsonClient.pathOf(rpc.method())), "application/json", hasDeadline, body);
  }

  private Socket post(Rpc rpc, String path, String type, boolean hasDeadline, byte[] body) throws IOException {
    Socket socket = connectHttp2();
    headers(
        socket, 1, "POST", path, "content-type", type, "authorization", rpc.token(), "grpc-timeout",
        hasDeadline ? TIMEOUT : null);
    boolean staysOpen = rpc.isStreamOfRequests() && type.endsWith("grpc"); // as JSON, the body is complete
    frame(socket, Http2FrameTypes.DATA, staysOpen ? 0 : END_STREAM, 1, body);
    return socket;
  }

  Socket connectHttp2() throws IOException {
    Socket socket = connect("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    frame(socket, Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
    return socket;
  }

  /// @param more short names and values; a null value leaves its header out
  static void headers(Socket socket, int stream, String method, String path, @Nullable String... more)
      throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    addFields(block, ":method", method, ":scheme", "http", ":path", path, ":authority", "a");
    addFields(block, more);
    frame(socket, Http2FrameTypes.HEADERS, END_HEADERS, stream, block.toByteArray());
  }

  private static void addFields(ByteArrayOutputStream block, @Nullable String... namesAndValues) {
    for (int i = 0; i < namesAndValues.length; i += 2) {
      String name = namesAndValues[i];
      String value = namesAndValues[i + 1];
      if (name != null && value != null) {
        block.writeBytes(bytes("\0" + (char) name.length() + name + (char) value.length() + value));
      }
    }
  }

  static void frame(Socket socket, int type, int flags, int stream, byte[] payload) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length).putInt(payload.length << 8 | type).put((byte) flags);
    socket.getOutputStream().write(frame.putInt(stream).put(payload).array());
  }

  static void reset(Socket socket, int stream) throws IOException {
    frame(socket, Http2FrameTypes.RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
  }

  private static Client cancelling(Socket socket) {
    return () -> reset(socket, 1);
  }

  private static Client awaitingEnd(Socket socket) {
    return () -> {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      for (boolean hasEnded = false; !hasEnded; ) {
        int lengthAndType = in.readInt();
        boolean isLast = (in.readByte() & END_STREAM) != 0 || (lengthAndType & 0xff) == Http2FrameTypes.RST_STREAM;
        hasEnded = in.readInt() == 1 && isLast;
        in.skipNBytes(lengthAndType >>> 8);
      }
    };
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
