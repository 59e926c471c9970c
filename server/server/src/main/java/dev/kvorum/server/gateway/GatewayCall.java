package dev.kvorum.server.gateway;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.node.call.Call;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.node.call.CallLoop;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.node.call.RpcMethod;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.net.NettyCallLoop;
import dev.kvorum.server.net.RemoteAddress;
import dev.kvorum.server.net.SpilledRequest;
import dev.kvorum.server.tls.ClientCertificate;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One HTTP request and its response as a [Call]. [GatewayRequests] reads the body, and [GatewayAnswers] writes the
/// response.
///
/// A call with a single request starts only when that request has been read, because a malformed request is not counted
/// as a call.
final class GatewayCall implements Call, GatewayRequests.Receiver {
  private static final EtcdException EXPIRED =
      EtcdException.of(GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded");

  private final HttpExchange exchange;
  private final RpcDispatcher dispatcher;
  private final RpcMethod method;
  private final @Nullable ClientCertificate certificate;
  private final NettyCallLoop loop;
  private final CallAccount account;
  private final GatewayRequests requests;
  private final GatewayAnswers answers;
  /// Null before the call has started and after it is closed.
  private @Nullable CallListener listener;
  private @Nullable ScheduledFuture<?> deadline;
  private boolean hasReceivedRequest;
  private boolean responseTooLarge;
  private volatile boolean ended;

  /// @param certificate null if no certificate identifies the user
  GatewayCall(HttpExchange exchange, Route route, RpcDispatcher dispatcher, @Nullable ClientCertificate certificate) {
    this.exchange = exchange;
    this.dispatcher = dispatcher;
    this.certificate = certificate;
    this.method = Objects.requireNonNull(dispatcher.method(route.method()), route.method());
    this.loop = new NettyCallLoop((EventExecutor) exchange.query().home());
    this.account = new CallAccount(dispatcher.memory(), 0, method.hasResponseStream() ? 1 : 3); // with its JSON
    this.requests =
        new GatewayRequests(route.request(), method.hasRequestStream(), dispatcher.requestBytesMax(), account, this);
    this.answers = new GatewayAnswers(exchange, route.answer(), method.hasResponseStream(), this::ready);
  }

  void begin() {
    dispatcher.running().started(method); // a stop also waits for a request that is still arriving
    exchange.whenOver(() -> loop.execute(this::closed));
    String timeout = exchange.query().headers().get("Grpc-Timeout", "");
    if (!timeout.isEmpty()) {
      long nanos = nanos(timeout);
      if (nanos < 0) {
        refuseRequest(EtcdException.invalidGrpcTimeout(timeout));
        return;
      }
      deadline = loop.loop().schedule(this::expire, nanos, TimeUnit.NANOSECONDS);
    }
    exchange.chargedTo(account);
    if (exchange.query().headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)) {
      account.forbidWait(); // its body has no end, which a request in the temporary file would wait for
    }
    dispatcher.letWait(this, method);
    account.onExhausted(() -> reject(MemoryBudget.refusal()));
    if (!method.hasRequestStream()) {
      requests.request(1);
    } else if (isExpired()) {
      refuseRequest(EXPIRED);
    } else if (!ended) {
      listener = dispatcher.start(this);
    }
    if (!ended) {
      exchange.read(requests);
    }
  }

  /// @return -1 if `timeout` is malformed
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

  /// A single request is read first: if it is malformed, that error takes precedence.
  private void expire() {
    if (hasReceivedRequest || method.hasRequestStream() || account.isWaiting()) {
      reject(EXPIRED);
    }
  }

  private boolean isExpired() {
    return deadline != null && deadline.getDelay(TimeUnit.NANOSECONDS) <= 0;
  }

  @Override
  public void received(byte[] request) {
    hasReceivedRequest = true;
    if (method.hasRequestStream()) {
      Objects.requireNonNull(listener).onMessage(request);
    } else if (isExpired()) {
      refuseRequest(EXPIRED);
    } else if (account.isWaiting()) {
      awaitRoom(request.length, () -> received(request));
    } else {
      CallListener started = dispatcher.start(this);
      listener = started;
      started.onMessage(request);
      started.onHalfClose();
    }
  }

  @Override
  public void awaitRoom(long requestBytes, Runnable then) {
    account.awaitRoom(requestBytes, loop, () -> runUnlessEnded(then), this::reject);
  }

  private void runUnlessEnded(Runnable task) {
    if (!ended) {
      task.run();
    }
  }

  @Override
  public SpilledRequest spillBody() {
    return exchange.spillBody(account::refuse);
  }

  @Override
  public void requestsEnded() {
    Objects.requireNonNull(listener).onHalfClose();
  }

  /// As in etcd, a stream keeps what its earlier requests asked for, and later requests are ignored. etcd does the same
  /// for a malformed first request, so that its client waits for ever. Here that request gets the error.
  @Override
  public void malformed(EtcdException why) {
    if (method.hasRequestStream() && hasReceivedRequest) {
      requestsEnded();
    } else {
      refuseRequest(why);
    }
  }

  @Override
  public void tooLarge(EtcdException why) {
    reject(why);
  }

  /// Fails the call, as its method would. The method learns of it now, because the exchange can last much longer: the
  /// client may neither read nor end its request.
  private void reject(EtcdException why) {
    close(why.code(), why.text());
    loop.execute(this::closeListener);
  }

  /// Refuses a request that would not have reached its method in etcd. Such an error is never a line of a stream.
  private void refuseRequest(EtcdException why) {
    if (!ended) {
      ended = true;
      requests.stop();
      exchange.answer(GatewayAnswers.refusal(why.code(), why.text()));
    }
  }

  private void ready() {
    if (listener != null && !ended) {
      listener.onReady();
    }
  }

  /// The response has left, or the client has gone.
  private void closed() {
    dispatcher.running().closed(method);
    ended = true;
    requests.stop();
    if (deadline != null) {
      deadline.cancel(false);
    }
    account.close();
    closeListener();
  }

  private void closeListener() {
    CallListener last = listener;
    listener = null;
    if (last != null) {
      last.onClosed();
    }
  }

  @Override
  public String method() {
    return method.fullName();
  }

  @Override
  public @Nullable String metadata(String name) {
    HttpHeaders headers = exchange.query().headers();
    String value = headers.get(GatewayAnswers.METADATA + name);
    return value == null && name.equals("authorization") ? headers.get(HttpHeaderNames.AUTHORIZATION) : value;
  }

  @Override
  public String remoteAddress() {
    return RemoteAddress.text(exchange.remote());
  }

  @Override
  public @Nullable String certificateName() {
    return certificate == null ? null : certificate.name();
  }

  @Override
  public List<String> certificateUris() {
    return certificate == null ? List.of() : certificate.uris();
  }

  @Override
  public CallLoop loop() {
    return loop;
  }

  @Override
  public CallAccount account() {
    return account;
  }

  @Override
  public void request(int count) {
    requests.request(count);
  }

  /// The HTTP status depends on the first response or error, so the headers wait for it.
  @Override
  public void sendHeaders() {}

  @Override
  public void send(Encoded message) {
    if (ended) {
      return;
    }
    if (method.hasResponseStream() || account.chargeAnswer(message.size())) {
      answers.add(message);
    } else {
      responseTooLarge = true;
    }
  }

  @Override
  public void startMessage(int size) {
    answers.startParts(size);
  }

  @Override
  public void sendChunk(Encoded fields) {
    if (!ended) {
      answers.addPart(fields);
    }
  }

  @Override
  public boolean acceptsByteChunks() {
    return false;
  }

  @Override
  public boolean isReady() {
    return !ended && answers.isReady();
  }

  @Override
  public void close(GrpcCode code, String text) {
    if (ended) {
      return;
    }
    ended = true;
    requests.stop();
    if (responseTooLarge) {
      boolean mayHaveWritten = method.service().equals("etcdserverpb.KV") && !method.name().equals("Range");
      EtcdException why = mayHaveWritten ? Reply.APPLIED : MemoryBudget.refusal();
      answers.fail(why.code(), why.text());
    } else if (code == GrpcCode.OK) {
      answers.succeed();
    } else {
      answers.fail(code, text);
    }
  }

  @Override
  public void abort(GrpcCode code, String text) {
    close(code, text);
  }

  @Override
  public void closeConnection() {
    answers.cut();
  }
}
