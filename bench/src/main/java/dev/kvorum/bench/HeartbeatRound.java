package dev.kvorum.bench;

import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// One cluster's search for the highest rate of compare-and-puts that it stands, with watchers of all keys beside them
/// and its history compacted half-way through each trial: at five minutes a trial, as often as Kubernetes does.
final class HeartbeatRound {
  private static final int CONNS = 20;
  private static final int WATCHERS = 5;
  private static final double PUT_MILLIS_MAX = 50;
  private static final double BEHIND_MILLIS_MAX = 1_000;
  private static final int TRIES = 2;
  private static final int WARMUP_SECONDS = 30;
  private static final long SETTLE_NANOS = 2_000_000_000L;
  private static final int FILL_SECONDS_MAX = 900;
  private static final Keys KEYS = Keys.REGISTRY;

  private final Heartbeat.Options options;
  private final Cluster cluster;
  private final Figures figures;

  HeartbeatRound(Heartbeat.Options options, Cluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  /// What a rate came to.
  private record Outcome(Tally puts, double behindMillis, double cpuSeconds, double leaderCpuSeconds, String trouble) {
    boolean holds() {
      return trouble.isEmpty()
          && puts.refused() + puts.unanswered() == 0
          && puts.millisAt(99) <= PUT_MILLIS_MAX
          && behindMillis <= BEHIND_MILLIS_MAX;
    }
  }

  void run() throws IOException, InterruptedException {
    cluster.start();
    Template put = Template.put(KEYS, options.valueBytes());
    Batch.run(
        cluster.endpoint(),
        10,
        10,
        options.keys(),
        FILL_SECONDS_MAX,
        index -> {
          put.setKey(index);
          return put;
        });
    var _ = attempt(options.firstRate(), WARMUP_SECONDS);
    if (options.onlyRate() > 0) {
      figures.add("compare-and-puts", "per second", options.onlyRate());
      add(trial(options.onlyRate()));
    } else {
      search();
    }
  }

  private void search() throws IOException, InterruptedException {
    List<Outcome> held = new ArrayList<>();
    int highest = RateSearch.highest(options.firstRate(), rate -> holds(rate, held));
    figures.add("compare-and-puts", "per second", highest);
    if (!held.isEmpty()) {
      add(held.getLast());
    }
  }

  private void add(Outcome outcome) {
    figures.add("p99 at that rate", "ms", outcome.puts().millisAt(99));
    figures.add("watchers behind at most", "ms", outcome.behindMillis());
    figures.add("CPU of all members", "s a second", outcome.cpuSeconds() / options.seconds());
    figures.add("of it the leader's", "s a second", outcome.leaderCpuSeconds() / options.seconds());
  }

  /// A machine may have hiccups of its own: a rate has two tries.
  private boolean holds(int rate, List<Outcome> held) throws IOException {
    for (int i = 0; i < TRIES; i++) {
      Outcome outcome = trial(rate);
      if (outcome.holds()) {
        held.add(outcome);
        return true;
      }
    }
    return false;
  }

  private Outcome trial(int rate) throws IOException {
    Outcome outcome = attempt(rate, options.seconds());
    System.out.printf(
        "    %,7d a second %s: p99 %.1f ms, refused or unanswered %d, watchers behind at most %.0f ms %s%n",
        rate,
        outcome.holds() ? "hold" : "do not hold",
        outcome.puts().millisAt(99),
        outcome.puts().refused() + outcome.puts().unanswered(),
        outcome.behindMillis(),
        outcome.trouble());
    return outcome;
  }

  private Outcome attempt(int rate, int seconds) throws IOException {
    cluster.findLeader();
    Meter behind = new Meter();
    Template txn = Template.txn(KEYS, options.valueBytes());
    long half = seconds * 500_000_000L;
    try (LoadLoop watching = new LoadLoop(cluster.port())) {
      List<WatchCall> watchers = Stream.generate(() -> new WatchCall(behind)).limit(WATCHERS).toList();
      for (WatchCall watcher : watchers) {
        watcher.startOnAll(watching.connect(), KEYS);
      }
      try (SteadyPuts puts =
          new SteadyPuts(cluster.port(), CONNS, rate, txn, random -> random.nextInt(options.keys()))) {
        watching.run(SETTLE_NANOS);
        double cpu = cluster.cpuSeconds();
        double leaderCpu = cluster.leaderCpuSeconds();
        Tally tally = puts.count();
        behind.start();
        watching.run(half);
        String refusal = compact(watching);
        watching.run(half);
        cpu = cluster.cpuSeconds() - cpu;
        leaderCpu = cluster.leaderCpuSeconds() - leaderCpu;
        puts.count();
        String silence = settle(watching, watchers);
        String trouble = String.join(" ", refusal, puts.failure(), behind.firstError(), silence);
        return new Outcome(tally, behind.millisAt(100), cpu, leaderCpu, trouble.strip());
      }
    }
  }

  /// Gives the last events time to come: those that never do are in no percentile.
  ///
  /// @return what is amiss; empty when every watcher has got as far as the cluster had
  private static String settle(LoadLoop loop, List<WatchCall> watchers) throws IOException {
    try {
      long revision = revision(loop, loop.connect());
      loop.run(SETTLE_NANOS);
      return watchers.stream().allMatch(watcher -> watcher.revision() >= revision) ? "" : "a watcher has fallen silent";
    } catch (RefusedException overloaded) {
      return String.valueOf(overloaded.getMessage());
    }
  }

  private static long revision(LoadLoop loop, Http2Connection connection) throws IOException {
    byte[] range = RangeRequest.newBuilder().setKey(KEYS.key(0)).build().toByteArray();
    return RangeResponse.parseFrom(loop.call(connection, Template.RANGE, range)).getHeader().getRevision();
  }

  /// Why it was refused; empty when it was not.
  private static String compact(LoadLoop loop) throws IOException {
    Http2Connection connection = loop.connect();
    try {
      byte[] request = CompactionRequest.newBuilder().setRevision(revision(loop, connection)).build().toByteArray();
      loop.call(connection, "/etcdserverpb.KV/Compact", request);
      return "";
    } catch (RefusedException overloaded) {
      return String.valueOf(overloaded.getMessage());
    }
  }
}
