package dev.kvorum.embed.call;

import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.embed.scheduling.OwnedThreads;
import dev.kvorum.embed.scheduling.RealScheduler;
import dev.kvorum.env.Loop;
import dev.kvorum.server.abandon.AbandonedRequests;
import dev.kvorum.server.abandon.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// In-process clients that close a call or the whole client, or reach their deadline.
class AbandonedInProcessTest extends AbandonedRequests {
  @Override
  protected Transports open() {
    OwnedThreads threads = new OwnedThreads("test");
    RealScheduler scheduler = new RealScheduler(threads);
    ClientScheduler clientScheduler = new ClientScheduler(scheduler, threads);
    Loop loop = scheduler.loop(threads, "calls", Integer.MAX_VALUE, () -> {}, cause -> {});
    LocalEndpoint endpoint = new LocalEndpoint("member", cluster.server().node().calls(), loop);
    Calls shared = DirectCalls.to(() -> endpoint, clientScheduler);
    Transport closingTheClient =
        rpc -> {
          Calls own = DirectCalls.to(() -> endpoint, clientScheduler);
          send(own, rpc, null);
          return own::close;
        };
    Transport withDeadline =
        rpc -> {
          send(shared, rpc, Duration.ofMillis(Transport.TIMEOUT_MILLIS));
          return () -> {};
        };
    return new Transports(
        List.of(rpc -> send(shared, rpc, null)::close, closingTheClient),
        List.of(withDeadline),
        () -> {
          loop.stop();
          scheduler.stop(clientScheduler::stop).join();
          threads.end(TimeUnit.SECONDS.toNanos(30));
        });
  }

  private static CallStream send(Calls calls, Transport.Rpc rpc, @Nullable Duration timeout) throws CallException {
    String token = rpc.token();
    CallStream call =
        calls.open(rpc.method(), new CallOptions(timeout, token == null ? Map.of() : Map.of("token", token)));
    call.send(rpc.request().toByteArray());
    if (!rpc.isStreamOfRequests()) {
      call.finish();
    }
    return call;
  }
}
