package dev.kvorum.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.wal.MessageCodec;
import io.netty.buffer.Unpooled;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The sender's thread and the connection's loop both write to the socket of a stream.
class AttachedStreamTest {
  private static final int DEADLINE_SECONDS = 30;

  private final EventLoops loops = new EventLoops(1);
  private final Socket socket = new Socket();
  private final StreamDecoder decoder = StreamKind.MESSAGES.decoder(1, 2, 1 << 20);
  private final Queue<Message> received = new ArrayDeque<>();
  private TestPort port;
  private AttachedStream stream;
  private InputStream in;

  @BeforeEach
  void attach() throws Exception {
    CompletableFuture<AttachedStream> attached = new CompletableFuture<>();
    port = new TestPort(loops);
    port.serve(
        entrance(),
        exchange ->
            attached.complete(
                new AttachedStream(
                    StreamKind.MESSAGES.encoder(),
                    exchange.begin(HttpAnswer.empty(200)),
                    exchange.query().home(),
                    32 << 20,
                    new EtcdMetrics().peerSentBytes.labels("2"),
                    () -> {})));
    socket.setReceiveBufferSize(64 << 10);
    socket.setSoTimeout(DEADLINE_SECONDS * 1_000);
    socket.connect(port.address());
    Socket layered = layerOver(socket);
    layered.getOutputStream().write("GET / HTTP/1.1\r\nHost: peer\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    in = new BufferedInputStream(layered.getInputStream());
    stream = attached.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    String header = line();
    while (!header.isEmpty()) {
      header = line();
    }
  }

  Entrance entrance() throws Exception {
    return Entrance.OPEN;
  }

  Socket layerOver(Socket connected) throws Exception {
    return connected;
  }

  @AfterEach
  void end() throws IOException {
    socket.close();
    port.close();
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Test
  void aSmallMessageLeavesWhileTheConnectionsLoopIsBusy() throws Exception {
    CompletableFuture<Boolean> release = holdLoop();
    try {
      send(message(1, 10));
      assertThat(next()).isEqualTo(message(1, 10));
    } finally {
      release.complete(true);
    }
  }

  /// The loop is held, so a direct write fills the socket and is cut short. A heartbeat of the link is queued before
  /// the rest of that write.
  @Test
  void theRestOfAWriteGoesBeforeWhatTheLoopWrites() throws Exception {
    int count = 3_000;
    CompletableFuture<Boolean> release = holdLoop();
    stream.beat();
    for (int i = 0; i < count; i++) {
      send(message(i, 3_001));
    }
    release.complete(true);
    for (int i = 0; i < count; i++) {
      assertThat(next()).isEqualTo(message(i, 3_001));
    }
  }

  @SeededTest
  void messagesOfAnySizeArriveWholeAndInOrder(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    Queue<Message> sent = new ArrayDeque<>();
    for (int i = 0; i < 2_000; i++) {
      Message message = message(i, random.nextInt(random.nextInt(20) == 0 ? 100_000 : 200));
      sent.add(message);
      send(message);
      if (random.nextInt(10) == 0) {
        stream.beat();
      }
      while (!sent.isEmpty() && random.nextBoolean()) {
        assertThat(next()).isEqualTo(sent.remove());
      }
    }
    for (Message message : sent) {
      assertThat(next()).isEqualTo(message);
    }
  }

  private CompletableFuture<Boolean> holdLoop() throws Exception {
    CompletableFuture<Boolean> held = new CompletableFuture<>();
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    loops.execute(
        () -> {
          held.complete(true);
          release.join();
        });
    held.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    return release;
  }

  /// A proposal, because only the size of entries counts for the backlog.
  private static Message message(int number, int bytes) {
    return new Message.Propose(2, 1, List.of(Entry.normal(1, number, Bytes.wrap(new byte[bytes]))));
  }

  private void send(Message message) {
    assertThat(stream.offer(Outgoing.of(message))).isTrue();
    stream.flush();
  }

  /// The next message that is not a heartbeat of the link.
  private Message next() throws IOException {
    while (received.isEmpty()) {
      byte[] chunk = in.readNBytes(Integer.parseInt(line(), 16));
      assertThat(line()).isEmpty();
      decoder.decode(Unpooled.wrappedBuffer(chunk), received::add);
      received.removeIf(MessageCodec.LINK_HEARTBEAT::equals);
    }
    return received.remove();
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      assertThat(next).as("the stream goes on").isNotNegative();
      line.append((char) next);
    }
    return line.toString().strip();
  }
}
