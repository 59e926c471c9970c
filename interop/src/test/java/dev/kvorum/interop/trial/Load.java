package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Memory.KeyHash;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// Clients of a cluster that go on whatever happens to it: some read and write, some hold leases, some watch. In the
/// end [#judge] says whether the members have kept their promises to all of them.
final class Load implements AutoCloseable {
  private static final int KEY_CLIENTS = 4;
  private static final int LEASES = 6;
  private static final int WATCHERS = 2;
  private static final int PROBER = 90;
  private static final int JUDGE = 91;
  private static final int FIRST_LEASE = 100;

  /// About 100 requests a second in all: few enough for the search for one order of everything, after many minutes too.
  private static final long PAUSE_NANOS = 40_000_000;

  /// How finely time without service is told: to this, or to a twentieth of it. Each try at a closed port takes
  /// processor time from the member that is starting, so a finer one would lengthen what it tells.
  private static final long PROBE_PAUSE_NANOS = 10_000_000;

  private final Cluster cluster;
  private final History history = new History();
  private final List<Watcher> watchers = new ArrayList<>();
  private final List<LeaseHolder> leases = new ArrayList<>();
  /// Platform threads, because busy virtual threads of stalled clients would delay the renewals.
  private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
  private final List<Future<?>> askers = new ArrayList<>();
  private final List<Future<?>> probes = new ArrayList<>();
  /// Watchers and lease holders, which run until the last keys have been read.
  private final List<Future<?>> stayers = new ArrayList<>();
  private volatile boolean asking = true;
  private volatile boolean staying = true;

  private Load(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Begins to use `cluster`, which serves.
  ///
  /// @param ttlSeconds of the leases
  static Load begin(Cluster cluster, SplittableRandom random, int ttlSeconds) {
    Load load = new Load(cluster);
    for (int i = 0; i < KEY_CLIENTS; i++) {
      load.begin(new KeyClient(i, "", cluster, load.history, random.split()), random.split());
    }
    for (int i = 0; i < LEASES; i++) {
      load.begin(new LeaseHolder(FIRST_LEASE + i, ttlSeconds, cluster, load.history, random.split()));
    }
    for (int i = 0; i < WATCHERS; i++) {
      load.begin(new Watcher("watcher" + i, "", 1, cluster, random.split()));
    }
    Await.until("each lease holds its key", () -> load.leases.stream().allMatch(LeaseHolder::isHolding));
    return load;
  }

  /// Other clients must record their writes here.
  History history() {
    return history;
  }

  private void begin(KeyClient client, SplittableRandom pauses) {
    askers.add(
        threads.submit(
            () -> {
              while (asking) {
                client.step();
                Await.pause(pauses.nextLong(2 * PAUSE_NANOS));
              }
            }));
  }

  private void begin(LeaseHolder holder) {
    leases.add(holder);
    stayers.add(
        threads.submit(
            () -> {
              long next = System.nanoTime();
              while (staying) {
                if (System.nanoTime() >= next) {
                  next = System.nanoTime() + holder.stepNanos();
                }
                Await.pause(PAUSE_NANOS);
              }
              return null;
            }));
  }

  private void begin(Watcher watcher) {
    watchers.add(watcher);
    stayers.add(
        threads.submit(
            () -> {
              while (staying) {
                watcher.follow(() -> staying);
              }
              return null;
            }));
  }

  /// Writes again and again until one is acknowledged that was asked for after now.
  ///
  /// @param begunNanos when service ended, by [System#nanoTime]
  /// @return the time without service, in nanoseconds
  long awaitService(long begunNanos) {
    CompletableFuture<Long> servedNanos = new CompletableFuture<>();
    ByteString key = ByteString.copyFromUtf8("probe");
    for (int i = 0; !servedNanos.isDone(); i++) {
      if (System.nanoTime() - begunNanos > Await.LONG.toNanos()) {
        throw new Finding.Found("serves", "no write was acknowledged for " + Await.LONG.toSeconds() + " s");
      }
      List<Node> up = cluster.up();
      if (!up.isEmpty()) {
        Node node = up.get(i % up.size());
        PutRequest put = PutRequest.newBuilder().setKey(key).setValue(history.freshValue(PROBER)).build();
        probes.add(
            threads.submit(
                () -> {
                  if (history.put(PROBER, node, put, 2_000) != null) {
                    servedNanos.complete(System.nanoTime());
                  }
                }));
      }
      Await.pause(Math.max(PROBE_PAUSE_NANOS, (System.nanoTime() - begunNanos) / 20));
    }
    return servedNanos.join() - begunNanos;
  }

  /// Lets clients go on for about that long, and fails at once when one of them has found something.
  void goOn(long nanos) {
    long until = System.nanoTime() + nanos;
    while (System.nanoTime() < until) {
      requireNothingFound();
      Await.pause(10_000_000);
    }
  }

  /// Lets clients go on until they have written so many times more.
  void awaitWrites(int count) {
    long goal = watchers.getFirst().seen() + count;
    Await.until(
        count + " writes are made",
        () -> {
          requireNothingFound();
          return watchers.getFirst().seen() >= goal;
        });
  }

  private void requireNothingFound() {
    Stream.concat(askers.stream(), stayers.stream()).filter(Future::isDone).forEach(Load::rethrow);
  }

  /// Waits for the end of a client, and fails as it did.
  private static void rethrow(Future<?> client) {
    try {
      client.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Finding.Found found) {
        throw found;
      }
      throw new IllegalStateException("a client has failed", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /// Reads all there is, through a member that answers.
  private Answer.Ranged everything() {
    ByteString all = ByteString.copyFrom(new byte[] {0});
    RangeRequest range = RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build();
    Answer[] answer = new Answer[1];
    Await.until(
        "somebody tells all keys",
        () -> {
          for (Node node : cluster.up()) {
            answer[0] = answer[0] == null ? history.range(JUDGE, node, range, 5_000) : answer[0];
          }
          return answer[0] != null;
        });
    return (Answer.Ranged) answer[0];
  }

  /// All keys once nothing changes them any more, and the watchers know all of it.
  private Answer.Ranged lastRevision() {
    while (true) {
      Answer.Ranged end = everything();
      Await.until(
          "watchers are told of revision " + end.revision(),
          () -> watchers.stream().allMatch(watcher -> watcher.seen() >= end.revision()));
      if (watchers.stream().allMatch(watcher -> watcher.seen() == end.revision())) {
        return end;
      }
    }
  }

  /// Requires that all members have the same keys, while clients go on.
  void requireEqualMembers() {
    requireNothingFound();
    var _ = Verdict.equalHashes(cluster, everything().revision());
  }

  /// Ends the clients, all members being up, and judges what they heard.
  ///
  /// @throws Finding.Found when a promise was broken
  Verdict judge() {
    asking = false;
    askers.forEach(Load::rethrow);
    probes.forEach(Load::rethrow);
    Answer.Ranged end = lastRevision();
    for (LeaseHolder lease : leases) {
      if (end.kvs().stream().noneMatch(kv -> kv.key().toUtf8().equals(lease.key().toStringUtf8()))) {
        throw new Finding.Found("leases live", lease.key().toStringUtf8() + " is gone, though its lease was renewed");
      }
    }
    staying = false;
    stayers.forEach(Load::rethrow);
    List<KeyHash> hashes = Verdict.equalHashes(cluster, end.revision());
    return Verdict.of(
        history.operations(),
        watchers.stream().map(Watcher::watching).toList(),
        history.isAbbreviated() ? List.of() : hashes, // the model cannot hash values that it does not have
        end.revision());
  }

  @Override
  public void close() {
    asking = false;
    staying = false;
    threads.shutdownNow();
  }
}
