package dev.kvorum.embed.call;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.env.Cancellable;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The calls of one in-process client. Each is made once: the client above decides about retries. Thread-safe.
final class LocalCalls implements Calls {
  private final Route route;
  private final ClientScheduler scheduler;
  private final Runnable onClose;
  private final Set<LocalCall> open = new LinkedHashSet<>();
  private boolean isClosed;

  LocalCalls(Route route, ClientScheduler scheduler, Runnable onClose) {
    this.route = route;
    this.scheduler = scheduler;
    this.onClose = onClose;
  }

  static CallException cancelled(boolean reached) {
    return new CallException(GrpcCode.CANCELED, "context canceled", reached);
  }

  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    AtomicReference<byte @Nullable []> response = new AtomicReference<>();
    try {
      start(method, request, options, response::set)
          .status()
          .whenComplete((ok, failure) -> complete(result, response.get(), failure));
    } catch (CallException e) {
      result.completeExceptionally(e);
    }
    return result;
  }

  private static void complete(
      CompletableFuture<byte[]> result, byte @Nullable [] response, @Nullable Throwable failure) {
    if (failure != null) {
      result.completeExceptionally(failure);
    } else if (response == null) {
      result.completeExceptionally(new CallException(GrpcCode.INTERNAL, "the call has ended without a response", true));
    } else {
      result.complete(response);
    }
  }

  @Override
  public CallStream open(String method, CallOptions options) {
    LocalStream stream = new LocalStream(scheduler);
    try {
      stream.attach(start(method, null, options, stream));
    } catch (CallException e) {
      stream.end(e);
    }
    return stream;
  }

  private LocalCall start(String method, byte @Nullable [] request, CallOptions options, LocalCall.Receiver receiver)
      throws CallException {
    LocalCall call;
    synchronized (this) {
      if (isClosed) {
        throw cancelled(false);
      }
      call = new LocalCall(route.endpoint(), method, options.metadata(), receiver);
      open.add(call);
    }
    Cancellable deadline = deadline(call, options.patience());
    call.status()
        .whenComplete(
            (ok, failure) -> {
              deadline.cancel();
              remove(call);
            });
    call.start(request);
    return call;
  }

  private Cancellable deadline(LocalCall call, @Nullable Duration timeout) {
    if (timeout == null) {
      return () -> {};
    }
    String text = EtcdError.CONTEXT_DEADLINE_EXCEEDED.message();
    return scheduler.schedule(
        TimeUnit.NANOSECONDS.convert(timeout),
        () -> call.fail(new CallException(GrpcCode.DEADLINE_EXCEEDED, text, true)));
  }

  private synchronized void remove(LocalCall call) {
    open.remove(call);
  }

  @Override
  public void close() {
    List<LocalCall> calls;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      calls = List.copyOf(open);
    }
    calls.forEach(call -> call.fail(cancelled(true)));
    onClose.run();
  }
}
