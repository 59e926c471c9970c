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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
  private final ClientThreads askers = new ClientThreads();
  private final List<CompletableFuture<?>> probes = new ArrayList<>();

  /// Watchers and lease holders, which run until the last keys have been read.
  private final ClientThreads stayers = new ClientThreads();

  private Load(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Begins to use `cluster`, which serves.
  ///
  /// @param ttlSeconds of the leases
  static Load begin(Cluster cluster, SplittableRandom random, int ttlSeconds) {
    Load load = new Load(cluster);
    for (int i = 0; i < KEY_CLIENTS; i++) {
      KeyClient client = new KeyClient(i, "", cluster, load.history, random.split());
      SplittableRandom pauses = random.split();
      load.askers.repeatStrictly(
          "requests",
          () -> {
            client.step();
            Await.pause(pauses.nextLong(2 * PAUSE_NANOS));
          });
    }
    for (int i = 0; i < LEASES; i++) {
      LeaseHolder holder = new LeaseHolder(FIRST_LEASE + i, ttlSeconds, cluster, load.history, random.split());
      load.leases.add(holder);
      load.stayers.repeat("renewals", Duration.ofNanos(PAUSE_NANOS), holder::step);
    }
    for (int i = 0; i < WATCHERS; i++) {
      Watcher watcher = new Watcher("watcher" + i, "", 1, cluster, random.split());
      load.watchers.add(watcher);
      load.stayers.repeatStrictly("watches", () -> watcher.follow(load.stayers::isOpen));
    }
    Await.until("each lease holds its key", () -> load.leases.stream().allMatch(LeaseHolder::isHolding));
    return load;
  }

  /// Other clients must record their writes here.
  History history() {
    return history;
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
        Runnable probe =
            () -> {
              if (history.put(PROBER, node, put, 2_000) != null) {
                servedNanos.complete(System.nanoTime());
              }
            };
        probes.add(CompletableFuture.runAsync(probe, Thread.ofPlatform().daemon()::start));
      }
      Await.pause(Math.max(PROBE_PAUSE_NANOS, (System.nanoTime() - begunNanos) / 20));
    }
    return servedNanos.join() - begunNanos;
  }

  /// Lets clients go on for about that long, and fails at once when one of them has found something.
  void goOn(long nanos) {
    ClientThreads.goOn(nanos, this::requireNothingFound);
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
    askers.requireNothingFound();
    stayers.requireNothingFound();
  }

  /// Reads all there is, through a member that answers.
  private Answer.Ranged everything() {
    ByteString all = ByteString.copyFrom(new byte[] {0});
    RangeRequest range = RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build();
    Function<Node, @Nullable Answer> read = node -> history.range(JUDGE, node, range, 5_000);
    return (Answer.Ranged)
        Await.value(
            "a member returns all keys",
            () -> cluster.up().stream().map(read).filter(Objects::nonNull).findFirst().orElse(null));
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
    cluster.requireEqualHashes(everything().revision());
  }

  /// Ends the clients, all members being up, and judges what they heard.
  ///
  /// @throws Finding.Found when a promise was broken
  Verdict judge() {
    askers.finish();
    probes.forEach(CompletableFuture::join);
    Answer.Ranged end = lastRevision();
    for (LeaseHolder lease : leases) {
      if (end.kvs().stream().noneMatch(kv -> kv.key().toUtf8().equals(lease.key().toStringUtf8()))) {
        throw new Finding.Found("leases live", lease.key().toStringUtf8() + " is gone, though its lease was renewed");
      }
    }
    stayers.finish();
    List<KeyHash> hashes = Verdict.equalHashes(cluster, end.revision());
    return Verdict.of(
        history.operations(),
        watchers.stream().map(Watcher::watching).toList(),
        history.isAbbreviated() ? List.of() : hashes, // the model cannot hash values that it does not have
        end.revision());
  }

  @Override
  public void close() {
    askers.close();
    stayers.close();
  }
}
