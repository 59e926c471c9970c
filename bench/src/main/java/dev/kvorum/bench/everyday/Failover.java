package dev.kvorum.bench.everyday;

import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.load.Keys;
import dev.kvorum.bench.load.SteadyPuts;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/// `bench/run failover`: kills the leader of three members while a follower gets puts, and measures the time until
/// the first put that was sent after the kill is acknowledged.
public final class Failover {
  private static final int MEMBERS = 3;
  private static final int ROUNDS = 5;
  private static final int PUTS_PER_SECOND = 200;
  private static final int VALUE_BYTES = 256;
  private static final Duration LOAD_BEFORE_KILL = Duration.ofSeconds(3);
  private static final int WAIT_SECONDS_MAX = 60;

  private Failover() {}

  public static Command parse(Path root, Arguments arguments) {
    return Rounds.parse(root, arguments, MEMBERS, ROUNDS, Failover::measure);
  }

  private static void measure(MeasuredCluster cluster, Figures figures) throws IOException, InterruptedException {
    cluster.start();
    AtomicInteger nextKey = new AtomicInteger();
    AtomicInteger firstKeyAfterKill = new AtomicInteger(Integer.MAX_VALUE);
    CountDownLatch served = new CountDownLatch(1);
    IntConsumer answered =
        key -> {
          if (key >= firstKeyAfterKill.get()) {
            served.countDown();
          }
        };
    Template put = Template.put(Keys.REGISTRY, VALUE_BYTES);
    Endpoint follower = Endpoint.of(cluster.follower());
    try (SteadyPuts puts =
        new SteadyPuts(follower, 10, PUTS_PER_SECOND, put, _ -> nextKey.getAndIncrement(), answered)) {
      Tally tally = puts.count();
      Thread.sleep(LOAD_BEFORE_KILL);
      puts.requireSuccess(tally);
      long killedNanos = System.nanoTime();
      cluster.leader().sendKill();
      firstKeyAfterKill.set(nextKey.get());
      if (!served.await(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new IOException("no put was acknowledged within " + WAIT_SECONDS_MAX + " s of the kill");
      }
      figures.add("without service", "s", (System.nanoTime() - killedNanos) / 1e9);
    }
  }
}
