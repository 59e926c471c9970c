package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// Clients that send [RandomRequests] in bursts. Between two bursts, a *sample* of the cluster's state is read.
///
/// Leases and users change without a new revision, and have no history. So a sample begins with a put, and counts only
/// if no other change was committed until its last read. It then is the state just after that put.
final class SampledLoad implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final int BURST_REQUESTS_MAX = 30;
  private static final int SAMPLES_PER_COMPACTION = 4;
  private static final int SAMPLES_PER_EXPIRY = 40;

  private final SplittableRandom random;
  private final List<ServedState> samples = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Future<?> running;
  private volatile Node member;
  private volatile boolean isStopped;

  SampledLoad(Node member, SplittableRandom random) {
    this.member = member;
    this.random = random;
    this.running = threads.submit(this::run);
  }

  /// Requests through a follower wait for seconds when the leader is killed, so the trial names each new leader.
  void sendThrough(Node leader) {
    member = leader;
  }

  private void run() {
    while (!isStopped) {
      Stream.generate(() -> new RandomRequests(member, random.split()))
          .limit(CLIENTS)
          .map(client -> CompletableFuture.runAsync(() -> burst(client), threads))
          .toList()
          .forEach(CompletableFuture::join);
      attempt(this::sampleAndMaintain);
    }
  }

  private static void burst(RandomRequests client) {
    for (int left = client.random().nextInt(BURST_REQUESTS_MAX); left > 0; left--) {
      attempt(client::sendAny);
    }
  }

  private static void attempt(Runnable requests) {
    try {
      requests.run();
    } catch (StatusRuntimeException _) {
      Await.pause(2_000_000); // refused, or the member is down
    }
  }

  private void sampleAndMaintain() {
    if (!sample()) {
      return;
    }
    RandomRequests requests = new RandomRequests(member, random);
    if (samples.size() % SAMPLES_PER_COMPACTION == 1) {
      requests.compact(revision());
    }
    if (samples.size() % SAMPLES_PER_EXPIRY == 1) {
      requests.putExpiring();
    }
  }

  private boolean sample() {
    Node node = member;
    StatusResponse before = node.status();
    long revision = new RandomRequests(node, random).makeRevision();
    ServedState state = ServedState.read(Logins.withDeadline(node.channel()));
    StatusResponse after = node.status();
    // The put, the two lists, and each read of a user or a role are log entries. AuthStatus is not.
    int ownEntries = 3 + (state.auth().size() - 1);
    return before != null
        && after != null
        && after.getRaftIndex() == before.getRaftAppliedIndex() + ownEntries
        && state.revision() == revision
        && samples.add(state);
  }

  /// Of the newest sample.
  long revision() {
    return samples.getLast().revision();
  }

  /// Waits for `count` more samples, which shows that the cluster serves writes and reads.
  void awaitSamples(int count) {
    for (int i = 0; i < count; i++) {
      int before = samples.size();
      Await.until("the cluster serves a sample", () -> samples.size() > before || running.isDone());
    }
    if (running.isDone()) {
      throw new IllegalStateException("the load has ended", running.exceptionNow());
    }
  }

  /// Stops the load.
  ///
  /// @return all samples, oldest first. The last one is the cluster's final state, in which no lease is about to expire
  List<ServedState> finish() {
    close();
    int before = samples.size();
    Await.until(
        "the short leases expire",
        () -> {
          attempt(this::sample);
          return samples.size() > before && !samples.getLast().hasShortLease();
        });
    return Stream.concat(samples.stream().limit(before), Stream.of(samples.getLast())).toList();
  }

  @Override
  public void close() {
    isStopped = true;
    Await.until("the load ends", running::isDone);
    threads.close();
  }
}
