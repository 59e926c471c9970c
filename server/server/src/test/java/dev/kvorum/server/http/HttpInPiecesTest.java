package dev.kvorum.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.http.HttpExchange.BodyReader;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.Listener;
import dev.kvorum.testing.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Bodies and responses larger than memory, over real sockets, with back-pressure.
class HttpInPiecesTest {
  private static final int PIECE = 64 * 1024;
  private static final long LARGE = 200L << 20;

  /// The kernel's buffers at both ends, and a little of ours. A body that was gathered would be far above.
  private static final long UNDER_WAY_MAX = 32L << 20;

  private static final long NEVER = TimeUnit.HOURS.toNanos(1);
  private static final HttpDeadlines PATIENT = new HttpDeadlines(true, NEVER, NEVER, NEVER);

  private final EventLoops loops = new EventLoops(1);
  private final List<Listener> listeners = new ArrayList<>();

  private Socket connect(HttpHandler handler, HttpDeadlines deadlines) throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Listener listener = Listener.bind(any, loops, Connections.unlimited());
    listeners.add(listener);
    listener.serve(Entrance.OPEN, new HttpFront(handler, new MemoryBudget(1 << 20), deadlines)::addTo);
    Socket socket = SocketChannel.open(listener.address()).socket();
    socket.setSoTimeout(20_000);
    return socket;
  }

  @AfterEach
  void stop() {
    listeners.forEach(Listener::stop);
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /// Reads up to the empty line that ends a head.
  private static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.lastIndexOf("\r\n\r\n") < 0) {
      int next = in.read();
      assertThat(next).as("after %s", head).isNotNegative();
      head.append((char) next);
    }
    return head.toString();
  }

  /// Says `bytes` zeros, as fast as they are read.
  private static final class Zeros {
    private final HttpStream stream;
    private final AtomicLong written;
    private final long bytes;
    private final Runnable whenBehind;

    Zeros(HttpExchange exchange, long bytes, AtomicLong written, Runnable whenBehind) {
      this.stream = exchange.begin(HttpAnswer.empty(200).with("Content-Length", Long.toString(bytes)));
      this.bytes = bytes;
      this.written = written;
      this.whenBehind = whenBehind;
    }

    void goOn() {
      while (written.get() < bytes) {
        if (!stream.isWritable()) {
          whenBehind.run();
          stream.whenWritable(this::goOn);
          return;
        }
        stream.write(Unpooled.wrappedBuffer(new byte[PIECE]));
        stream.flush();
        written.addAndGet(PIECE);
      }
      stream.end();
    }
  }

  @Test
  void aLargeAnswerWaitsForItsReader() throws Exception {
    AtomicLong written = new AtomicLong();
    CountDownLatch behind = new CountDownLatch(1);
    HttpHandler handler = exchange -> new Zeros(exchange, LARGE, written, behind::countDown).goOn();
    try (Socket socket = connect(handler, PATIENT)) {
      socket.setReceiveBufferSize(1 << 20); // left to themselves, newer kernels let it grow to 32 MiB
      send(socket, "GET / HTTP/1.1\r\nHost: a\r\n\r\n");
      head(socket.getInputStream());
      assertThat(behind.await(20, TimeUnit.SECONDS)).as("the server waits").isTrue();
      long read = 0;
      byte[] buffer = new byte[PIECE];
      while (read < LARGE) {
        assertThat(written.get() - read).as("bytes under way").isLessThan(UNDER_WAY_MAX);
        int more = socket.getInputStream().read(buffer);
        assertThat(more).isPositive();
        read += more;
      }
      assertThat(read).isEqualTo(LARGE);
      assertThat(written).hasValue(LARGE);
    }
  }

  /// Keeps the first piece until it is told to go on, and counts.
  private static final class Counter implements BodyReader {
    private final HttpExchange exchange;
    private final AtomicLong counted;
    private final CompletableFuture<Void> begin;

    Counter(HttpExchange exchange, AtomicLong counted, CompletableFuture<Void> begin) {
      this.exchange = exchange;
      this.counted = counted;
      this.begin = begin;
    }

    @Override
    public void piece(ByteBuf piece, Runnable next) {
      counted.addAndGet(piece.readableBytes());
      piece.release();
      begin.thenRunAsync(next, exchange.query().home());
    }

    @Override
    public void ended() {
      exchange.answer(HttpAnswer.plain(200, counted.toString()));
    }

    @Override
    public void broken(IOException why) {
      counted.set(-1);
    }
  }

  @Test
  void aLargeBodyWaitsForItsReader() throws Exception {
    AtomicLong counted = new AtomicLong();
    CompletableFuture<Void> begin = new CompletableFuture<>();
    HttpHandler handler = exchange -> exchange.read(new Counter(exchange, counted, begin));
    try (SocketChannel client = connect(handler, PATIENT).getChannel()) {
      send(client.socket(), "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + LARGE + "\r\n\r\n");
      long sent = client.write(ByteBuffer.allocate(1));
      Await.until("the first piece is read", () -> counted.get() > 0);
      sent += sendWhileTaken(client);
      assertThat(sent).as("bytes sent to nobody").isLessThan(UNDER_WAY_MAX);
      assertThat(counted.get()).as("bytes read").isBetween(1L, (long) PIECE);
      begin.complete(null);
      while (sent < LARGE) {
        sent += client.write(ByteBuffer.allocate((int) Math.min(PIECE, LARGE - sent)));
      }
      assertThat(head(client.socket().getInputStream())).startsWith("HTTP/1.1 200 OK\r\n");
      String answer = Long.toString(LARGE);
      assertThat(client.socket().getInputStream().readNBytes(answer.length())).asString().isEqualTo(answer);
    }
  }

  /// Sends zeros until no more are taken, whatever the server does meanwhile. @return how many
  private long sendWhileTaken(SocketChannel client) throws Exception {
    client.configureBlocking(false);
    long sent = 0;
    for (int refused = 0; refused < 100 && sent < LARGE; refused++) {
      int more = client.write(ByteBuffer.allocate(PIECE));
      if (more > 0) {
        sent += more;
        refused = 0;
      }
      loops.submit(() -> {}).get(20, TimeUnit.SECONDS); // a turn in which it could read
    }
    client.configureBlocking(true);
    return sent;
  }

  /// TLS passes on at once everything that has arrived during its handshake.
  @Test
  void manyPiecesMayArriveWhileTheReaderIsBusy() {
    AtomicLong counted = new AtomicLong();
    CompletableFuture<Void> begin = new CompletableFuture<>();
    EmbeddedChannel connection = new EmbeddedChannel();
    new HttpFront(exchange -> exchange.read(new Counter(exchange, counted, begin)), new MemoryBudget(1 << 20), PATIENT)
        .addTo(connection.pipeline());
    String head = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + 5 * PIECE + "\r\n\r\n";
    connection.writeInbound(Unpooled.copiedBuffer(head, StandardCharsets.US_ASCII));
    for (int i = 0; i < 5; i++) {
      connection.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[PIECE]));
    }
    begin.complete(null);
    connection.runPendingTasks();

    assertThat(counted).hasValue(5 * PIECE);
    connection.finishAndReleaseAll();
  }

  @Test
  void anAnswerWithoutEndEndsWhenTheClientGoes() throws Exception {
    CountDownLatch gone = new CountDownLatch(1);
    HttpHandler handler =
        exchange -> {
          exchange.whenClosed(gone::countDown);
          HttpStream stream = exchange.begin(HttpAnswer.empty(200));
          stream.write(Unpooled.copiedBuffer("so far", StandardCharsets.US_ASCII));
          stream.flush();
        };
    try (Socket socket = connect(handler, PATIENT)) {
      send(socket, "GET / HTTP/1.1\r\nHost: a\r\n\r\n");
      assertThat(head(socket.getInputStream())).contains("\r\nTransfer-Encoding: chunked\r\n");
      InputStream in = socket.getInputStream();
      assertThat(in.readNBytes(11)).asString().isEqualTo("6\r\nso far\r\n");
      assertThat(gone.getCount()).isOne();
    }
    assertThat(gone.await(20, TimeUnit.SECONDS)).as("noticed, though nothing is being said").isTrue();
  }

  @Test
  void aClientThatDoesNotReadIsCutOff() throws Exception {
    CountDownLatch gone = new CountDownLatch(1);
    HttpHandler handler =
        exchange -> {
          exchange.whenClosed(gone::countDown);
          new Zeros(exchange, LARGE, new AtomicLong(), () -> {}).goOn();
        };
    long stallNanos = TimeUnit.MILLISECONDS.toNanos(100);
    try (Socket socket = connect(handler, new HttpDeadlines(true, NEVER, NEVER, stallNanos))) {
      send(socket, "GET / HTTP/1.1\r\nHost: a\r\n\r\n");
      assertThat(gone.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }

  /// Counts what comes at once. @param gone opened when the connection is lost, and the reader has heard of it
  private static HttpHandler counting(AtomicLong counted, CountDownLatch gone) {
    return exchange -> {
      exchange.whenClosed(gone::countDown);
      exchange.read(new Counter(exchange, counted, CompletableFuture.completedFuture(null)));
    };
  }

  @Test
  void aBodyThatDoesNotGoOnIsGivenUp() throws Exception {
    AtomicLong counted = new AtomicLong();
    CountDownLatch gone = new CountDownLatch(1);
    HttpHandler handler = counting(counted, gone);
    long silenceNanos = TimeUnit.MILLISECONDS.toNanos(100);
    try (Socket socket = connect(handler, new HttpDeadlines(true, NEVER, silenceNanos, NEVER))) {
      send(socket, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\nabc");
      assertThat(socket.getInputStream().read()).as("end of the connection").isNegative();
    }
    assertThat(gone.await(20, TimeUnit.SECONDS)).isTrue();
    assertThat(counted).hasValue(-1);
  }

  /// What stands between the pieces is gathered until it is whole, and booked nowhere.
  @ParameterizedTest
  @ValueSource(strings = {"1;size=", "0\r\ntrailer: "})
  void aBodyWhosePiecesAreFarApartIsCutOff(String between) throws Exception {
    CountDownLatch gone = new CountDownLatch(1);
    try (Socket socket = connect(counting(new AtomicLong(), gone), PATIENT)) {
      send(socket, "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n" + between);
      try {
        send(socket, "x".repeat(1_000_000));
      } catch (IOException cutAlready) {
        // as it should be
      }
      assertThat(gone.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }

  /// So many that answering one within the other would end in a stack overflow.
  @Test
  void manyRequestsSentAheadAreAnsweredInTheirOrder() throws Exception {
    HttpHandler handler = exchange -> exchange.answer(HttpAnswer.plain(200, exchange.query().path()));
    int requests = 20_000;
    try (Socket socket = connect(handler, PATIENT)) {
      StringBuilder all = new StringBuilder();
      for (int i = 0; i < requests; i++) {
        all.append("GET /").append(i).append(" HTTP/1.1\nHost:a\n\n");
      }
      Thread sender =
          Thread.ofPlatform()
              .daemon()
              .start(
                  () -> {
                    try {
                      send(socket, all.toString());
                    } catch (IOException e) {
                      throw new IllegalStateException(e);
                    }
                  });
      InputStream in = new BufferedInputStream(socket.getInputStream());
      for (int i = 0; i < requests; i++) {
        head(in);
        String path = "/" + i;
        assertThat(in.readNBytes(path.length())).asString().isEqualTo(path);
      }
      sender.join();
    }
  }
}
