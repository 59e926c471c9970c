package dev.kvorum.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpStream;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.testing.Tier;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerClientTest {
  private static final long LONG = TimeUnit.SECONDS.toNanos(20);
  private static final long SHORT = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int MANY = 1 << 20;

  private final EventLoops loops = new EventLoops(2);
  private final PeerClient client = new PeerClient(loops.next(), Dialling.PLAIN);
  private TestPort port;

  @BeforeEach
  void listen() throws Exception {
    port = new TestPort(loops);
  }

  @AfterEach
  void end() {
    client.close();
    port.close();
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private static PeerAnswer await(CompletableFuture<PeerAnswer> answer) throws Exception {
    return answer.get(20, TimeUnit.SECONDS);
  }

  private static void fails(CompletableFuture<PeerAnswer> answer, String why) {
    assertThatExceptionOfType(ExecutionException.class)
        .isThrownBy(() -> await(answer))
        .withCauseInstanceOf(IOException.class)
        .withMessageContaining(why);
  }

  /// Answers with what it is sent.
  private static void echo(HttpExchange exchange) {
    ByteBuf all = Unpooled.buffer();
    exchange.read(
        new HttpExchange.BodyReader() {
          @Override
          public void piece(ByteBuf piece, Runnable next) {
            all.writeBytes(piece);
            piece.release();
            next.run();
          }

          @Override
          public void ended() {
            byte[] body = new byte[all.readableBytes()];
            all.readBytes(body);
            String header = exchange.query().headers().get("X-Mine", "");
            exchange.answer(HttpAnswer.of(200, "text/plain", body).with("X-Yours", header));
          }

          @Override
          public void broken(IOException why) {}
        });
  }

  @Test
  void asksAndHearsTheWholeAnswer() throws Exception {
    port.serve(PeerClientTest::echo);
    byte[] question = "question".getBytes(StandardCharsets.UTF_8);
    PeerRequest request = PeerRequest.post(port.url(), "/any", "text/plain", question).with("X-Mine", "a");
    PeerAnswer answer = await(client.ask(request, LONG, MANY));
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.text()).isEqualTo("question");
    assertThat(answer.headers().get("x-yours")).isEqualTo("a");
    assertThat(await(client.ask(PeerRequest.get(port.url(), "/"), LONG, MANY)).body()).isEmpty();
  }

  @Test
  void aConnectionServesOneQuestionAfterAnother() throws Exception {
    Set<SocketAddress> callers = ConcurrentHashMap.newKeySet();
    port.serve(
        exchange -> {
          callers.add(exchange.remote());
          exchange.answer(HttpAnswer.empty(204));
        });
    for (int i = 0; i < 20; i++) {
      assertThat(await(client.ask(PeerRequest.get(port.url(), "/"), LONG, MANY)).status()).isEqualTo(204);
    }
    assertThat(callers).hasSize(1);
  }

  /// A joining member must not be redirected to another cluster.
  @Test
  void aRedirectIsAnAnswerAndNotFollowed() throws Exception {
    port.serve(exchange -> exchange.answer(HttpAnswer.redirect("/elsewhere", true)));
    assertThat(await(client.ask(PeerRequest.get(port.url(), "/members"), LONG, MANY)).status()).isEqualTo(307);
  }

  @Test
  void anAnswerLongerThanTheLimitIsNotGathered() throws Exception {
    port.serve(exchange -> exchange.answer(HttpAnswer.of(200, "text/plain", new byte[1001])));
    fails(client.ask(PeerRequest.get(port.url(), "/"), LONG, 1000), "longer than 1000 bytes");
    assertThat(await(client.ask(PeerRequest.get(port.url(), "/"), LONG, 1001)).body()).hasSize(1001);
  }

  @Test
  void nobodyIsWaitedForWhoAcceptsAndNeverAnswers() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      GoUrl url = GoUrl.parse("http://127.0.0.1:" + silent.getLocalPort());
      // asked on the loop, so that the timeout of the answer starts before the equal timeout of the dial
      fails(client.loop().submit(() -> client.ask(PeerRequest.get(url, "/"), SHORT, MANY)).get(), "no answer in time");
      PeerClient.Deadlines deadlines = new PeerClient.Deadlines(LONG, LONG, SHORT);
      fails(client.ask(PeerRequest.get(url, "/"), deadlines, MANY), "i/o timeout");
    }
  }

  @Test
  void nobodyIsWaitedForWhoTakesNothing() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      GoUrl url = GoUrl.parse("http://127.0.0.1:" + silent.getLocalPort());
      PeerClient.Deadlines deadlines = new PeerClient.Deadlines(LONG, SHORT, LONG);
      PeerRequest endless = PeerRequest.upload(url, "/", "a/b");
      fails(client.ask(endless, deadlines, MANY, PeerClientTest::writeForever), "write tcp");
    }
  }

  private static void writeForever(HttpStream body) {
    body.write(Unpooled.wrappedBuffer(new byte[100_000]));
    body.flush();
    body.whenWritable(() -> writeForever(body));
  }

  @Test
  void whoeverIsNotThereIsNamed() throws Exception {
    GoUrl url = port.url();
    port.close();
    fails(
        client.ask(PeerRequest.get(url, "/"), LONG, MANY),
        "dial tcp " + url.address() + ": connect: connection refused");
  }

  @Test
  void anAnswerThatBreaksOffIsNoAnswer() throws Exception {
    port.serve(exchange -> exchange.begin(HttpAnswer.of(200, "text/plain", new byte[10])).cut());
    fails(client.ask(PeerRequest.get(port.url(), "/"), LONG, MANY), "EOF");
  }

  @Test
  void aBodyOfAnyLengthGoesNoFasterThanItIsTaken() throws Exception {
    long length = (long) Tier.count(64, 160) << 20;
    AtomicLong taken = new AtomicLong();
    port.serve(
        exchange ->
            exchange.read(
                new HttpExchange.BodyReader() {
                  @Override
                  public void piece(ByteBuf piece, Runnable next) {
                    taken.addAndGet(piece.readableBytes());
                    piece.release();
                    exchange.query().home().execute(next); // a little later
                  }

                  @Override
                  public void ended() {
                    exchange.answer(HttpAnswer.empty(204));
                  }

                  @Override
                  public void broken(IOException why) {}
                }));
    AtomicLong aheadMax = new AtomicLong();
    PeerClient.Deadlines deadlines = new PeerClient.Deadlines(LONG, LONG, LONG);
    CompletableFuture<PeerAnswer> answer =
        client.ask(
            PeerRequest.upload(port.url(), "/", "a/b"),
            deadlines,
            MANY,
            body -> write(body, length, () -> length - taken.get(), aheadMax));
    assertThat(await(answer).status()).isEqualTo(204);
    assertThat(taken).hasValue(length);
    assertThat(aheadMax.get()).isLessThan(16 << 20); // what the kernel keeps, and little more
  }

  private static void write(
      HttpStream body, long left, LongSupplier notTaken, AtomicLong aheadMax) {
    if (left == 0) {
      body.end();
      return;
    }
    int length = (int) Math.min(left, 1 << 16);
    body.write(Unpooled.wrappedBuffer(new byte[length]));
    long ahead = notTaken.getAsLong() - (left - length);
    aheadMax.accumulateAndGet(ahead, Math::max);
    body.whenWritable(() -> write(body, left - length, notTaken, aheadMax));
  }

  @Test
  void aRefusalIsHeardBeforeTheBodyIsWhole() throws Exception {
    port.serve(exchange -> exchange.answer(HttpAnswer.error(412, "cluster ID mismatch")));
    PeerClient.Deadlines deadlines = new PeerClient.Deadlines(LONG, LONG, LONG);
    PeerRequest request = PeerRequest.upload(port.url(), "/", "a/b");
    PeerAnswer answer = await(client.ask(request, deadlines, MANY, PeerClientTest::writeForever));
    assertThat(answer.status()).isEqualTo(412);
    assertThat(answer.text()).isEqualTo("cluster ID mismatch");
  }

  @Test
  void aClosedClientBreaksOffWhatItAsked() throws Exception {
    port.serve(exchange -> {});
    CompletableFuture<PeerAnswer> answer = client.ask(PeerRequest.get(port.url(), "/"), LONG, MANY);
    client.close();
    assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> await(answer));
    fails(client.ask(PeerRequest.get(port.url(), "/"), LONG, MANY), "this member is stopping");
  }
}
