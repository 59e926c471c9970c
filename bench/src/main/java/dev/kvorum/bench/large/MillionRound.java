package dev.kvorum.bench.large;

import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.grpc.RefusedException;
import dev.kvorum.bench.load.Batch;
import dev.kvorum.bench.load.Keys;
import dev.kvorum.bench.load.ListCall;
import dev.kvorum.bench.load.SteadyPuts;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.load.UnaryCall;
import dev.kvorum.bench.measure.Cell;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Work;
import dev.kvorum.rig.ProcStat;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// One round of `million` on one server: fill it, start it anew, read from it, then let it do its housekeeping while
/// puts go on at a steady rate.
///
/// Half of the namespaces are deleted on the way; the steady puts go to the other half throughout.
final class MillionRound {
  private static final int RANGE_KEYS = 1_000;
  private static final int LISTS = 3;
  private static final int BEHIND = 500_000;
  private static final int DELETED_AT_ONCE = 100;
  private static final int PUT_CONNS = 10;
  private static final int WARM_UP_SECONDS = 3;
  private static final long WORK_NANOS_MAX = 900_000_000_000L;
  private static final int WORK_SECONDS_MAX = 900;
  /// A server that reads all of the past for each batch of it needs far longer; it is not waited for.
  private static final long CATCH_UP_NANOS_MAX = 120_000_000_000L;
  /// Of a key and its value in an answer, beside the two themselves; generous.
  private static final int KEY_VALUE_EXTRA_BYTES = 32;

  private static final Keys KEYS = Keys.REGISTRY;

  private final Million options;
  private final MeasuredCluster server;
  private final Figures figures;
  private final SplittableRandom random = new SplittableRandom(3);
  private double cpuBeforeRestart;

  MillionRound(Million options, MeasuredCluster server, Figures figures) {
    this.options = options;
    this.server = server;
    this.figures = figures;
  }

  void run() throws IOException, InterruptedException {
    double busy = ProcStat.machineBusySeconds() - ProcStat.ownCpuSeconds();
    long begun = System.nanoTime();
    fillAndRestart();
    if (options.parts().contains(Million.Part.READS)) {
      read();
    }
    if (options.parts().contains(Million.Part.DURING)) {
      work();
    }
    resident("at the end");
    figures.add("resident, peak since the restart", "MB", ProcStat.peakResidentBytes(server.leader().pid()) / 1e6);
    busy = ProcStat.machineBusySeconds() - ProcStat.ownCpuSeconds() - busy;
    double others = busy - cpuBeforeRestart - server.cpuSeconds();
    figures.add("others' share of a processor meanwhile", "%", Math.max(0, others) / millisSince(begun) * 1e5);
  }

  private void fillAndRestart() throws IOException, InterruptedException {
    figures.add("start, empty", "s", server.start());
    double cpu = server.cpuSeconds();
    figures.add("load", "s", putEveryKey());
    figures.add("load, server CPU", "s", server.cpuSeconds() - cpu);
    resident("after load");
    Thread.sleep(options.idleSeconds() * 1_000L);
    resident("after idling " + options.idleSeconds() + " s");
    figures.add("file after load", "MB", server.fileMegabytes());
    cpuBeforeRestart = server.cpuSeconds();
    figures.add("SIGTERM to exit", "s", server.stop());
    figures.add("restart, to healthy", "s", server.start());
    figures.add("restart, server CPU", "s", server.cpuSeconds());
    long begun = System.nanoTime();
    byte[] span = atRandomSpan(Template.span(KEYS)).frame();
    RangeResponse answer = ask(Arrays.copyOfRange(span, 5, span.length));
    figures.add("restart, first range of 1,000", "ms", millisSince(begun));
    if (answer.getKvsCount() != RANGE_KEYS) {
      throw new IOException("a range of " + RANGE_KEYS + " keys gave " + answer.getKvsCount());
    }
    resident("after restart");
  }

  /// Both servers map their file, whose pages are resident, too, but not theirs to give back.
  private void resident(String when) throws IOException {
    figures.add("resident " + when, "MB", server.leader().residentBytes() / 1e6);
    figures.add("resident " + when + ", without the mapped file", "MB", server.leader().anonymousBytes() / 1e6);
  }

  /// Seconds it took.
  private double putEveryKey() throws IOException {
    Template put = Template.put(KEYS, options.valueBytes());
    long begun = System.nanoTime();
    Batch.run(server.endpoint(), 20, 25, options.keys(), WORK_SECONDS_MAX, put::setKey);
    return millisSince(begun) / 1e3;
  }

  private RangeResponse ask(byte[] request) throws IOException {
    try (LoadLoop loop = new LoadLoop(server.endpoint())) {
      return RangeResponse.parseFrom(loop.call(loop.connect(), Template.RANGE, request, WORK_NANOS_MAX));
    }
  }

  private long revision() throws IOException {
    return ask(RangeRequest.newBuilder().setKey(KEYS.key(0)).build().toByteArray()).getHeader().getRevision();
  }

  private static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }

  private void read() throws IOException {
    Template span = Template.span(KEYS);
    readFor("range of 1,000", () -> atRandomSpan(span));
    Template page = Template.all(KEYS, range -> range.setLimit(RANGE_KEYS));
    readFor("first 1,000 of all (limit)", () -> page);
    Template count = Template.all(KEYS, range -> range.setCountOnly(true));
    readFor("count of all", () -> count);
    long answerBytes = (long) options.keys() * (options.valueBytes() + KEYS.key(0).size() + KEY_VALUE_EXTRA_BYTES);
    if (answerBytes < Integer.MAX_VALUE) {
      listSomeTimes();
    }
    resident("after reads");
  }

  private Template atRandomSpan(Template span) {
    int namespace = random.nextInt(Keys.NAMESPACES);
    int pods = options.keys() / Keys.NAMESPACES;
    int first = random.nextInt(pods - RANGE_KEYS + 1);
    return namespaceSpan(span, namespace, first, RANGE_KEYS);
  }

  private static Template namespaceSpan(Template span, int namespace, int first, int count) {
    return span.setSpan(first * Keys.NAMESPACES + namespace, (first + count) * Keys.NAMESPACES + namespace);
  }

  /// One client, one request at a time.
  private void readFor(String name, Supplier<Template> requests) throws IOException {
    Tally tally = new Tally();
    try (LoadLoop loop = new LoadLoop(server.endpoint())) {
      new UnaryCall(loop.connect(), requests, tally).start();
      loop.run(WARM_UP_SECONDS * 1_000_000_000L);
      double cpu = server.cpuSeconds();
      tally.forgetAnswers();
      loop.run(options.seconds() * 1_000_000_000L);
      cpu = server.cpuSeconds() - cpu;
      if (tally.refused() > 0 || tally.answered() == 0) {
        throw new IOException(
            name + ": " + tally.answered() + " answers, " + tally.refused() + " errors, " + tally.firstError());
      }
      figures.add(name + ", p50", "ms", tally.millisAt(50));
      figures.add(name + ", p99", "ms", tally.millisAt(99));
      figures.add(name + ", server CPU", "ms", cpu * 1e3 / tally.answered());
    }
  }

  private void listSomeTimes() throws IOException {
    double[] millis = new double[LISTS];
    double cpu = server.cpuSeconds();
    for (int i = 0; i < LISTS; i++) {
      millis[i] = list();
    }
    figures.add("range of all", "ms", Cell.median(millis));
    figures.add("range of all, slowest", "ms", Arrays.stream(millis).max().orElseThrow());
    figures.add("range of all, server CPU", "ms", (server.cpuSeconds() - cpu) * 1e3 / LISTS);
  }

  /// All keys in one answer. The milliseconds it took.
  private double list() throws IOException {
    ListCall call = new ListCall();
    try (LoadLoop loop = new LoadLoop(server.endpoint())) {
      Http2Connection connection = loop.connect();
      byte[] request = Template.all(KEYS, range -> range).frame();
      long begun = System.nanoTime();
      loop.await(connection, call, Template.RANGE, request, WORK_NANOS_MAX);
      if (call.keys() != options.keys()) {
        throw new IOException("a range of all gave " + call.keys() + " keys");
      }
      return millisSince(begun);
    }
  }

  private void work() throws IOException, InterruptedException {
    int half = options.keys() / 2;
    Template put = Template.put(KEYS, options.valueBytes());
    try (SteadyPuts puts =
        new SteadyPuts(server.endpoint(), PUT_CONNS, options.rate(), put, random -> keptKey(random.nextInt(half)))) {
      Thread.sleep(options.seconds() * 1_000L);
      double idle = during(puts, "nothing", 0, () -> Thread.sleep(options.seconds() * 1_000L));
      during(puts, "ranges of all, one after another", idle, this::listForAWhile);
      figures.add("put every key again", "s", putEveryKey());
      int behind = Math.min(BEHIND, half);
      during(puts, "a watcher " + behind + " revisions behind", idle, () -> catchUp(behind));
      during(puts, "compaction of every key's past", idle, this::compact);
      figures.add("file after compaction", "MB", server.fileMegabytes());
      during(puts, "deletion of half", idle, this::deleteHalf);
      during(puts, "compaction of the deleted", idle, this::compact);
      figures.add("file before defragmentation", "MB", server.fileMegabytes());
      during(puts, "defragmentation", idle, server::defragment);
      figures.add("file after defragmentation", "MB", server.fileMegabytes());
      // Kvorum frees the old file in the background, and that can delay the syncs of the WAL.
      during(puts, "the second after it", idle, () -> Thread.sleep(1_000));
      during(puts, "snapshot save", idle, this::saveSnapshot);
      during(puts, "nothing, again", idle, () -> Thread.sleep(options.seconds() * 1_000L));
    }
  }

  /// The number of a key in the half of the namespaces that is not deleted.
  private static int keptKey(int number) {
    int kept = Keys.NAMESPACES / 2;
    return number / kept * Keys.NAMESPACES + kept + number % kept;
  }

  /// Their p99 in milliseconds. `idle` is the p99 without work, 0 where that is being measured.
  private double during(SteadyPuts puts, String name, double idle, Work work) throws IOException, InterruptedException {
    Duration limit = Duration.ofSeconds(WORK_SECONDS_MAX);
    Await.slowly(() -> "the server takes requests again", limit, this::isCalm);
    return figures.during(puts, server.leader(), name, idle, limit, work);
  }

  /// The work before can have left the server behind.
  private boolean isCalm() throws IOException {
    try {
      return revision() > 0;
    } catch (RefusedException _) {
      return false;
    }
  }

  private void listForAWhile() throws IOException {
    long end = System.nanoTime() + options.seconds() * 1_000_000_000L;
    int lists = 0;
    do {
      list();
      lists++;
    } while (System.nanoTime() < end);
    figures.add("ranges of all beside puts", "in all", lists);
  }

  private void catchUp(int behind) throws IOException {
    long now = revision();
    CatchUpCall watcher = new CatchUpCall(now);
    try (LoadLoop loop = new LoadLoop(server.endpoint())) {
      var all = WatchCreateRequest.newBuilder().setKey(KEYS.first()).setRangeEnd(KEYS.end());
      watcher.start(loop.connect(), all.setStartRevision(now - behind + 1));
      loop.run(CATCH_UP_NANOS_MAX, watcher::isDone);
    }
    if (!watcher.failure().isEmpty()) {
      throw new IOException("the watcher saw " + watcher.events() + " events; " + watcher.failure());
    }
    figures.add("what the watcher has caught up with", "%", Math.min(100, 100.0 * watcher.events() / behind));
  }

  private void compact() throws IOException {
    server.compact(revision());
  }

  private void deleteHalf() throws IOException {
    Template delete = Template.deleteSpan(KEYS);
    int spans = options.keys() / Keys.NAMESPACES / DELETED_AT_ONCE;
    int namespaces = Keys.NAMESPACES / 2;
    Batch.run(
        server.endpoint(),
        10,
        1,
        spans * namespaces,
        WORK_SECONDS_MAX,
        index -> namespaceSpan(delete, index % namespaces, index / namespaces * DELETED_AT_ONCE, DELETED_AT_ONCE));
  }

  private void saveSnapshot() throws IOException {
    figures.add("snapshot", "MB", server.saveSnapshot() / 1e6);
  }
}
