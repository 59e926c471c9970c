package dev.kvorum.rig;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Clients of one member that stop reading or sending, each on its own connection. A client whose connection the
/// member closes does not come back.
///
/// A gRPC reader stalls in one of two ways. With wide HTTP/2 windows it does not read its socket, like a paused
/// machine. With the default windows it reads its socket and answers pings, but returns no window, like an application
/// that has stopped taking messages from its gRPC library.
public final class StalledClients implements AutoCloseable {
  /// The readers ask for all keys with this prefix.
  public static final String PREFIX = "large/";

  private static final ByteString FIRST_KEY = ByteString.copyFromUtf8(PREFIX);
  private static final ByteString END_KEY = ByteString.copyFromUtf8("large0");
  private static final int HEADER_BYTES = 480 << 10;
  private static final int VALUE_BYTES = 1_400_000;
  private static final int WITHHELD_BYTES = 100_000;
  private static final int CHUNK_BYTES = 16 << 10;
  private static final long SEND_PAUSE_NANOS = 5_000_000;
  private static final long CONNECT_PAUSE_NANOS = 3_000_000;
  private static final SSLSocketFactory TLS = TrustAll.context().getSocketFactory();
  private static final byte[] PUT =
      PutRequest.newBuilder()
          .setKey(FIRST_KEY)
          .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
          .build()
          .toByteArray();
  private static final byte[] UNFINISHED_HEADERS =
      ("POST /v3/kv/range HTTP/1.1\r\nHost: 127.0.0.1\r\n"
              + ("Note: " + "x".repeat(8_184) + "\r\n").repeat(HEADER_BYTES >> 13))
          .getBytes(US_ASCII);
  private static final String GATEWAY_PUT =
      "{\"key\":\"" + base64(FIRST_KEY) + "\",\"value\":\"" + "A".repeat(VALUE_BYTES) + "\"}";

  private final ClientPort port;
  private final String token;
  private final byte[] gatewayPut;
  private final Stall stall;
  private final boolean hasWideWindows;
  private final List<Socket> sockets = new ArrayList<>();
  /// Hundreds of handshakes at once would share the processors and all end late.
  private final Semaphore connecting = new Semaphore(32);
  private final AtomicInteger arrived = new AtomicInteger();
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
  private final Thread opener;
  private volatile boolean closed;

  /// Opens the connections in the background, about 300 in a second.
  ///
  /// @param token empty without authentication
  public StalledClients(ClientPort port, String token, Stall stall, int count, boolean hasWideWindows) {
    this.port = port;
    this.token = token;
    this.gatewayPut = post("/v3/kv/put", GATEWAY_PUT);
    this.stall = stall;
    this.hasWideWindows = hasWideWindows;
    this.opener = Thread.ofPlatform().daemon().name("stalled clients").start(() -> open(count));
  }

  /// The number of clients that the member has accepted or refused so far, with their TLS handshake.
  public int arrived() {
    return arrived.get();
  }

  private void open(int count) {
    long begun = System.nanoTime();
    try {
      for (int i = 0; i < count && !closed; i++) {
        Socket socket = new Socket();
        sockets.add(socket);
        SmallSockets.prepare(socket);
        Thread.startVirtualThread(() -> run(socket));
        Await.pause(begun + i * CONNECT_PAUSE_NANOS - System.nanoTime());
      }
    } catch (IOException e) {
      failure.set(e);
    }
  }

  private void run(Socket plain) {
    try {
      stall(connect(plain));
    } catch (IOException _) {
      // the member may refuse or close a stalled connection
    }
  }

  private Socket connect(Socket plain) throws IOException {
    connecting.acquireUninterruptibly();
    try {
      plain.connect(new InetSocketAddress(port.address(), port.port()));
      plain.setTcpNoDelay(true);
      return port.hasTls() ? handshake(plain) : plain;
    } finally {
      connecting.release();
      arrived.incrementAndGet();
    }
  }

  private Socket handshake(Socket plain) throws IOException {
    SSLSocket socket = (SSLSocket) TLS.createSocket(plain, port.address(), port.port(), false);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {stall.name().startsWith("GATEWAY") ? "http/1.1" : "h2"});
    parameters.setNamedGroups(new String[] {"x25519"}); // one key share is enough
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private void stall(Socket socket) throws IOException {
    String keys = "{\"key\":\"" + base64(FIRST_KEY) + "\",\"range_end\":\"" + base64(END_KEY) + "\"}";
    byte[] range = RangeRequest.newBuilder().setKey(FIRST_KEY).setRangeEnd(END_KEY).build().toByteArray();
    switch (stall) {
      case WATCH -> call(socket, "Watch/Watch", watch(0), 1, false);
      case WATCH_HISTORY -> call(socket, "Watch/Watch", watch(1), 1, false);
      case RANGE -> call(socket, "KV/Range", range, 4, true);
      case SNAPSHOT -> call(socket, "Maintenance/Snapshot", new byte[0], 1, true);
      case GATEWAY_WATCH -> send(socket, post("/v3/watch", "{\"create_request\":" + keys + "}"), 0);
      case GATEWAY_RANGE -> send(socket, post("/v3/kv/range", keys), 0);
      case HEADERS -> new RawHttp2(socket, port.hasTls(), token, false).openUnfinished("KV/Range", HEADER_BYTES);
      case MESSAGE -> {
        RawHttp2 connection = new RawHttp2(socket, port.hasTls(), token, false);
        for (int i = 0; i < 2; i++) {
          connection.send(connection.open("KV/Put"), PUT, WITHHELD_BYTES, false);
        }
        connection.readForever();
      }
      case GATEWAY_HEADERS -> send(socket, UNFINISHED_HEADERS, 0);
      case GATEWAY_BODY -> send(socket, gatewayPut, WITHHELD_BYTES);
    }
  }

  private static void send(Socket socket, byte[] request, int withheldBytes) throws IOException {
    int end = request.length - withheldBytes;
    for (int at = 0; at < end; at += CHUNK_BYTES) {
      socket.getOutputStream().write(request, at, Math.min(CHUNK_BYTES, end - at));
      letOthersRun();
    }
  }

  /// Virtual threads are not preempted, and encryption takes long. A thread that only yields is still preferred to
  /// the threads that have been woken by their sockets.
  static void letOthersRun() {
    Await.pause(SEND_PAUSE_NANOS);
  }

  private void call(Socket socket, String method, byte[] request, int calls, boolean isUnary) throws IOException {
    RawHttp2 connection = new RawHttp2(socket, port.hasTls(), token, hasWideWindows);
    for (int i = 0; i < calls; i++) {
      connection.send(connection.open(method), request, 0, isUnary);
    }
    if (!hasWideWindows) {
      connection.readForever();
    }
  }

  private static byte[] watch(long revision) {
    var create = WatchCreateRequest.newBuilder().setKey(FIRST_KEY).setRangeEnd(END_KEY).setStartRevision(revision);
    return WatchRequest.newBuilder().setCreateRequest(create).build().toByteArray();
  }

  private byte[] post(String path, String json) {
    String head =
        "POST %s HTTP/1.1\r\nHost: 127.0.0.1\r\n%sContent-Length: %d\r\n\r\n"
            .formatted(path, token.isEmpty() ? "" : "Authorization: " + token + "\r\n", json.length());
    return (head + json).getBytes(US_ASCII);
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /// Closes all connections.
  ///
  /// @throws UncheckedIOException if this machine could not provide the sockets
  @Override
  public void close() {
    closed = true;
    Await.until("no more stalled clients are opened", () -> !opener.isAlive());
    try {
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    }
    IOException failed = failure.get();
    if (failed != null) {
      throw new UncheckedIOException(failed);
    }
  }
}
