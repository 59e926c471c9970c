package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/// Calls to a cluster with which no connection comes about.
final class Unreachable {
  private static final long PATIENCE_SECONDS = 30;
  private static final CallOptions BRIEFLY = CallOptions.within(Duration.ofMillis(100));

  private Unreachable() {}

  /// How a call ends once an attempt to connect has failed. One that ends earlier cannot know a reason.
  static CallException failureOf(Cluster cluster) {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (true) {
      CompletableFuture<byte[]> call = cluster.ask("etcdserverpb.KV/Range", new byte[0], BRIEFLY);
      ExecutionException end =
          catchThrowableOfType(ExecutionException.class, () -> call.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
      CallException failure = (CallException) Objects.requireNonNull(end.getCause());
      boolean hasFailed = failure.getCause() != null && failure.getCause().getCause() != null;
      if (hasFailed || failure.reached() || System.nanoTime() - deadlineNanos > 0) {
        return failure;
      }
    }
  }
}
