package dev.kvorum.server.gateway;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.server.grpc.BridgedCall;
import dev.kvorum.server.grpc.GrpcFront;
import dev.kvorum.server.http.HttpExchange;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One HTTP request and its answer, as the call they stand for.
///
/// Where a method takes one request, the first JSON value of the body is it, and none at all means all defaults. Where
/// it takes many, each value is one, and the next is read when the call wants it. [GatewayAnswers] has the way back.
///
/// On the connection's loop, but for [#isReady].
final class GatewayCall implements BridgedCall.Way, HttpExchange.BodyReader {
  private final HttpExchange exchange;
  private final Route route;
  private final BridgedCall<?> call;
  private final Executor home;
  private final GatewayAnswers answers;
  private final JsonValues requests;
  private int wanted;
  /// Asks for the next piece of the body, when there is one to ask for.
  private @Nullable Runnable more;
  private boolean bodyEnded;
  private boolean feeding;
  /// The call has all the requests it will get.
  private boolean asked;

  private @Nullable ScheduledFuture<?> deadline;
  private boolean isShortOfMemory;
  private boolean ended;

  GatewayCall(HttpExchange exchange, Route route, GrpcFront calls) {
    this.exchange = exchange;
    this.route = route;
    this.home = exchange.query().home();
    this.requests = new JsonValues(2 * calls.requestBytesMax()); // base64, names and blanks
    HttpHeaders headers = exchange.query().headers();
    this.call = calls.bridge(route.method(), name -> metadata(headers, name), this);
    this.answers = new GatewayAnswers(exchange, route.answer(), call);
  }

  private static @Nullable String metadata(HttpHeaders headers, String name) {
    String given = headers.get(GatewayAnswers.METADATA + name);
    return given == null && name.equals("authorization") ? headers.get(HttpHeaderNames.AUTHORIZATION) : given;
  }

  void begin() {
    exchange.whenOver(() -> home.execute(this::over));
    String timeout = exchange.query().headers().get("Grpc-Timeout", "");
    if (!timeout.isEmpty()) {
      long nanos = nanos(timeout);
      if (nanos < 0) {
        EtcdException refusal = EtcdException.invalidGrpcTimeout(timeout);
        ended(refusal.code(), refusal.text());
        return;
      }
      if (home instanceof EventExecutor loop) {
        deadline = loop.schedule(this::expire, nanos, TimeUnit.NANOSECONDS);
      }
    }
    call.open();
    if (!call.takesManyRequests()) {
      wanted = 1;
    } else if (!ended) {
      call.begin();
    }
    if (!ended) {
      exchange.read(this);
    }
  }

  /// @return -1 when it is none
  private static long nanos(String timeout) {
    int last = timeout.length() - 1;
    if (!timeout.matches("[0-9]{1,18}[HMSmun]")) {
      return -1;
    }
    TimeUnit unit =
        switch (timeout.charAt(last)) {
          case 'H' -> TimeUnit.HOURS;
          case 'M' -> TimeUnit.MINUTES;
          case 'S' -> TimeUnit.SECONDS;
          case 'm' -> TimeUnit.MILLISECONDS;
          case 'u' -> TimeUnit.MICROSECONDS;
          default -> TimeUnit.NANOSECONDS;
        };
    return unit.toNanos(Long.parseLong(timeout.substring(0, last)));
  }

  private void expire() {
    if (asked || call.takesManyRequests()) { // one request is read first: if it is malformed, that is the answer
      asked = true;
      ended(GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded");
    }
  }

  /// The answer has left, or the client has.
  private void over() {
    ended = true;
    asked = true;
    requests.release();
    if (deadline != null) {
      deadline.cancel(false);
    }
    call.over();
  }

  // ---- Requests ----

  @Override
  public boolean isPatient() {
    return call.takesManyRequests();
  }

  @Override
  public void piece(ByteBuf piece, Runnable next) {
    if (asked) {
      piece.release();
      next.run(); // or nobody would notice that the client leaves
      return;
    }
    call.received(piece.readableBytes());
    requests.add(piece);
    more = next;
    feed();
  }

  @Override
  public void ended() {
    bodyEnded = true;
    feed();
  }

  @Override
  public void broken(IOException why) {
    asked = true;
  }

  @Override
  public void wants(int count) {
    wanted += count;
    feed();
  }

  private void feed() {
    if (feeding) {
      return;
    }
    feeding = true;
    try {
      while (!asked && wanted > 0 && feedNext()) {
        wanted--;
      }
    } catch (EtcdException malformed) {
      refuse(malformed);
    } finally {
      feeding = false;
    }
    if (asked && !ended) {
      readOn();
    }
  }

  /// @return false when the next request has not come yet, or will not
  private boolean feedNext() {
    byte[] json = requests.next();
    while (json == null && readOn()) {
      json = requests.next();
    }
    if (json == null && bodyEnded) {
      json = requests.last();
      asked = json == null;
    }
    if (json != null) {
      hand(JsonRequest.encoded(json, route.request()));
    } else if (asked) {
      handLast();
    }
    return json != null;
  }

  /// @return false when nobody can say now what comes next
  private boolean readOn() {
    Runnable next = more;
    more = null;
    if (next != null) {
      next.run();
    }
    return next != null;
  }

  private void hand(byte[] request) {
    if (call.takesManyRequests()) {
      call.message(request);
      return;
    }
    asked = true;
    if (deadline != null && deadline.getDelay(TimeUnit.NANOSECONDS) <= 0) {
      expire();
    } else {
      call.begin();
      call.message(request);
      call.halfClose();
    }
  }

  private void handLast() {
    if (call.takesManyRequests()) {
      call.halfClose();
    } else {
      hand(new byte[0]);
    }
  }

  /// Who has asked for something already keeps what he has: as in etcd, nothing he says from now on is heard. (etcd
  /// does so with a first request, too, and its client waits for ever.)
  private void refuse(EtcdException malformed) {
    asked = true;
    if (call.takesManyRequests() && call.hasMessages()) {
      call.halfClose();
    } else {
      ended(malformed.code(), malformed.text());
    }
  }

  // ---- Answers ----

  @Override
  public SocketAddress remote() {
    return exchange.remote();
  }

  @Override
  public void answer(Encoded message) {
    if (ended) {
      return;
    }
    if (call.givesManyAnswers() || call.charge(2L * message.size())) {
      answers.add(message);
    } else {
      isShortOfMemory = true;
    }
  }

  @Override
  public void part(Encoded fields) {
    if (!ended) {
      answers.addPart(fields);
    }
  }

  @Override
  public boolean isReady() {
    return answers.isReady();
  }

  @Override
  public void ended(GrpcCode code, String text) {
    if (ended) {
      return;
    }
    ended = true;
    if (isShortOfMemory) {
      EtcdException refusal = MemoryBudget.refusal();
      answers.fail(refusal.code(), refusal.text());
    } else if (code == GrpcCode.OK) {
      answers.succeed();
    } else {
      answers.fail(code, text);
    }
  }
}
