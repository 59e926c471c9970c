package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.member.rpc.Rpc;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One request and many responses, sent as fast as the client reads. A client that stops reading is given up, because
/// its responses hold memory, and a snapshot keeps all pages of the database from being reused.
final class ServerStreamCall<Q> extends SingleRequestCall<Q> implements StreamReply<Encoded> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerStreamCall.class);

  /// A client gets one more stall period for each such part of a response.
  private static final int BYTES_PER_PERIOD = 1 << 20;

  private final Rpc.StreamHandler<Q> handler;
  private final StallTimer stalls;
  /// A range is charged for one response, and holds no view between two. So its client may take any time.
  private final boolean isRange;
  /// Responses that wait for the call's loop.
  private final AtomicInteger queued = new AtomicInteger();
  private volatile Runnable onReady = () -> {};
  private volatile boolean released;
  private boolean responding;
  private int extraPeriods;

  ServerStreamCall(Call call, Endpoint<Q> endpoint, Rpc.StreamHandler<Q> handler) {
    super(call, endpoint);
    this.handler = handler;
    this.isRange = endpoint.method().name().equals("RangeStream");
    this.stalls = new StallTimer(call, services.stallNanos(), this::stalled);
  }

  @Override
  void open() {
    admitStream();
    super.open();
  }

  @Override
  void handle(byte[] message) {
    observer.received(message.length);
    Q request = endpoint.parse(message);
    beginRequest(request, message.length);
    handler.call(request, caller, this);
  }

  @Override
  public void admitted(Login login) {
    call.loop().dispatch(() -> followSession(login, this::refuse));
  }

  @Override
  public void next(Encoded response) {
    queued.incrementAndGet();
    call.loop().dispatch(() -> send(response));
  }

  private void send(Encoded response) {
    if (hasEnded()) {
      queued.decrementAndGet();
      return;
    }
    if (!responding) {
      responding = true;
      call.account().awaitsClient();
      services.streams().responseStarted(this);
    }
    call.send(response);
    queued.decrementAndGet(); // only now does the call know whether it is still ready
    sent(response.size());
    extraPeriods += response.size() / BYTES_PER_PERIOD;
    stalls.progress();
    stalls.start();
    if (call.isReady()) {
      onReady();
    }
  }

  private void stalled() {
    if (isRange || extraPeriods-- > 0) {
      return;
    }
    LOG.atWarn()
        .addKeyValue("response type", "/" + call.method())
        .addKeyValue("waited", Duration.ofNanos(services.stallNanos()))
        .log("gave up on a client that does not read the stream it asked for");
    end(GrpcCode.DEADLINE_EXCEEDED, "the client does not read its response");
    release(false);
  }

  @Override
  public boolean isReady() {
    // With two responses queued, the call's loop need not wait for the producer.
    return !released && queued.get() < (isRange ? 1 : 2) && call.isReady();
  }

  @Override
  public boolean isCancelled() {
    return released;
  }

  @Override
  public void onReady(Runnable callback) {
    onReady = callback;
  }

  @Override
  public void onReady() {
    extraPeriods = 0;
    stalls.progress();
    onReady.run();
  }

  @Override
  public void complete() {
    call.loop().dispatch(() -> end(GrpcCode.OK, ""));
  }

  @Override
  void ending(GrpcCode code) {
    if (!responding && code == GrpcCode.OK) {
      call.sendHeaders();
    }
  }

  @Override
  void release(boolean cancelled) {
    released = true;
    stalls.stop();
    onReady.run();
  }
}
