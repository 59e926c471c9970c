package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Clock;
import dev.kvorum.inspect.activity.EndedRequest;
import dev.kvorum.member.lease.RenewalStream;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.rpc.Rpc;
import org.jspecify.annotations.Nullable;

/// A stream of lease renewals. Its [RenewalStream] decides when a request is read and when a response is sent.
///
/// The call ends if its client stops reading while other calls need the memory that it holds.
final class KeepAliveCall<Q> extends ServedCall<Q> {
  private final Rpc.Handler<Q> handler;
  private final MemoryBudget memory;
  private final Clock clock;
  private final RenewalStream<Renewal<Q>> renewals;
  private final StallTimer stalls;

  /// @param caller with a trace for this request alone
  private record Renewal<Q>(Q request, int bytes, Caller caller) {}

  KeepAliveCall(Call call, Endpoint<Q> endpoint, Rpc.Handler<Q> handler, MemoryBudget memory) {
    super(call, endpoint);
    this.handler = handler;
    this.memory = memory;
    this.clock = services.stats().clock();
    this.renewals = new RenewalStream<>(new Transport(), call.loop()::dispatch, clock::nanos, memory);
    this.stalls = new StallTimer(call, services.stallNanos(), this::stalled);
  }

  @Override
  void open() {
    admitStream();
    if (!hasEnded()) {
      call.sendHeaders();
      renewals.advance();
    }
  }

  @Override
  void handleMessage(byte[] message) {
    observer.received(message.length);
    Q request;
    try {
      request = endpoint.parse(message);
    } catch (EtcdException invalid) {
      renewals.endRequests(invalid);
      return;
    }
    RequestTrace trace = new RequestTrace();
    trace.start(clock);
    renewals.add(new Renewal<>(request, message.length, caller.with(trace)));
  }

  @Override
  public void onReady() {
    stalls.progress();
    renewals.advance();
  }

  @Override
  void handleHalfClose() {
    renewals.endRequests(null);
  }

  private void stalled() {
    if (renewals.holdsMemory() && !memory.hasRoomForAnswers()) {
      end(GrpcCode.UNAVAILABLE, "the client does not read its responses, and the member needs their memory");
    }
  }

  @Override
  void ending(GrpcCode code) {
    closeRenewals(code.name());
  }

  @Override
  void release(boolean cancelled) {
    closeRenewals("context canceled");
  }

  private void closeRenewals(String error) {
    stalls.stop();
    renewals.close().forEach(renewal -> record(renewal, 0, error));
  }

  private void record(Renewal<Q> renewal, int responseBytes, String error) {
    EndedRequest ended =
        new EndedRequest(
            endpoint.method().fullName(), renewal.request(), renewal.caller(), renewal.bytes(), responseBytes, error,
            clock.nanos());
    services.stats().end(endpoint.method(), ended, null);
  }

  private final class Transport implements RenewalStream.Transport<Renewal<Q>> {
    @Override
    public void renew(Renewal<Q> renewal, Reply<Encoded> reply) {
      handler.call(renewal.request(), renewal.caller(), reply);
    }

    @Override
    public void read() {
      call.request(1);
    }

    @Override
    public boolean isReady() {
      boolean ready = call.isReady();
      if (!ready) {
        stalls.start();
      }
      return ready;
    }

    @Override
    public void send(Renewal<Q> renewal, Encoded response) {
      call.send(response);
      observer.sent(response.size());
      record(renewal, response.size(), "");
    }

    @Override
    public void end(@Nullable EtcdException why) {
      String text = why == null ? "" : why.text();
      closeRenewals(text);
      KeepAliveCall.this.end(why == null ? GrpcCode.OK : why.code(), text);
    }
  }
}
