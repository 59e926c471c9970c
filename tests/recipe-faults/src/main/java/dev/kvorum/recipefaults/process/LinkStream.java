package dev.kvorum.recipefaults.process;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallStream;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A stream over a [Link]. Its messages can be late, but keep their order.
final class LinkStream implements CallStream {
  private record Response(byte @Nullable [] message, @Nullable CallException failure) {}

  private final Executor network;
  private final Runnable travel;
  private final CompletableFuture<CallStream> opened;
  private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
  private CompletableFuture<?> sent;

  /// @param travel blocks for as long as a message is on its way
  LinkStream(Supplier<CallStream> open, Scheduler network, Runnable travel) {
    this.network = network::run;
    this.travel = travel;
    this.opened = CompletableFuture.supplyAsync(open, this.network);
    this.sent = opened;
    opened.thenAcceptAsync(this::forwardResponses, this.network);
  }

  private void forwardResponses(CallStream stream) {
    Response response;
    do {
      try {
        response = new Response(stream.next(), null);
      } catch (CallException e) {
        response = new Response(null, e);
      } catch (InterruptedException e) {
        response = new Response(null, Link.reset());
      }
      travel.run();
      responses.add(response);
    } while (response.message != null);
  }

  @Override
  public void send(byte[] message) {
    sent = sent.thenRunAsync(() -> forwardRequest(message), network);
  }

  private void forwardRequest(byte[] message) {
    travel.run();
    try {
      opened.join().send(message);
    } catch (CallException _) {
      // the reader gets the same failure
    }
  }

  @Override
  public void finish() {
    sent = sent.thenRunAsync(() -> opened.join().finish(), network);
  }

  @Override
  public byte @Nullable [] next() throws CallException, InterruptedException {
    Response response = responses.take();
    if (response.failure != null) {
      throw response.failure;
    }
    return response.message;
  }

  @Override
  public byte @Nullable [] next(Duration timeout) {
    throw new UnsupportedOperationException("no recipe reads a stream with a timeout");
  }

  void end(CallException failure) {
    network.execute(() -> responses.add(new Response(null, failure)));
    opened.thenAcceptAsync(CallStream::close, network);
  }

  @Override
  public void close() {
    end(new CallException(GrpcCode.CANCELED, "context canceled", true));
  }
}
