package dev.kvorum.bench.everyday;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.load.Load;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.load.WatchCall;
import dev.kvorum.bench.measure.CpuClock;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Work;
import java.io.IOException;
import java.util.List;

/// One round of `cold` on one server: start it on nothing, ask it one request of each kind, and start it again on what
/// it has now, this time under load from the moment it is ready.
final class ColdRound {
  /// After a restart a cluster lives on these.
  static final int FIRST_SECONDS = 2;

  /// How long a started server is left alone before its first request: what it still does for its start is none's.
  private static final long SETTLE_MILLIS = 500;

  /// How long after an answer the server's time counts for the request: what it set going goes on.
  private static final long AFTERMATH_MILLIS = 50;

  private final Cold options;
  private final MeasuredCluster server;
  private final Figures figures;

  ColdRound(Cold options, MeasuredCluster server, Figures figures) {
    this.options = options;
    this.server = server;
    this.figures = figures;
  }

  void run() throws IOException, InterruptedException {
    start("first start");
    Thread.sleep(SETTLE_MILLIS);
    resident("idle");
    askOnce();
    server.stop();
    start("restart");
    load();
  }

  private void start(String name) throws IOException, InterruptedException {
    figures.add(name + ", to ready", "s", server.startUnasked());
    figures.add(name + ", server CPU", "s", server.cpuSeconds());
  }

  private void resident(String when) throws IOException {
    figures.add("resident " + when, "MB", server.leader().residentBytes() / 1e6);
    figures.add("resident " + when + ", without mapped files", "MB", server.leader().anonymousBytes() / 1e6);
  }

  private void askOnce() throws IOException, InterruptedException {
    try (LoadLoop loop = new LoadLoop(server.endpoint())) {
      Http2Connection connection = loop.connect();
      PutRequest put = PutRequest.newBuilder().setKey(Template.key(1)).setValue(ByteString.copyFromUtf8("1")).build();
      first("put", () -> loop.call(connection, Template.PUT, put.toByteArray()));
      TxnRequest txn = createUnlessThere(Template.key(0), options.valueBytes());
      first("txn with compare", () -> loop.call(connection, Template.TXN, txn.toByteArray()));
      RangeRequest range = RangeRequest.newBuilder().setKey(Template.key(0)).build();
      first("range", () -> loop.call(connection, Template.RANGE, range.toByteArray()));
      Tally events = new Tally();
      first("watch", () -> WatchCall.awaitCreation(loop, List.of(new WatchCall(connection, 0, events)), events));
    }
  }

  private void first(String name, Work request) throws IOException, InterruptedException {
    CpuClock clock = new CpuClock(server.nodes());
    long begun = System.nanoTime();
    request.run();
    double millis = (System.nanoTime() - begun) / 1e6;
    Thread.sleep(AFTERMATH_MILLIS);
    figures.add("first " + name + ", server CPU", "ms", clock.millis());
    figures.add("first " + name + ", to its answer", "ms", millis);
  }

  /// As Kubernetes creates an object.
  private static TxnRequest createUnlessThere(ByteString key, int valueBytes) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(0))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[valueBytes]))))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build();
  }

  private void load() throws IOException {
    Load load = new Load(options.valueBytes(), options.keys());
    Tally tally = new Tally();
    try (LoadLoop loop = new LoadLoop(server.endpoint())) {
      long begun = System.nanoTime();
      load.startCalls(loop, 100, 10, Template.put(options.valueBytes()), tally);
      for (int second = 1; second <= options.seconds(); second++) {
        second(second, loop, tally);
        if (second == FIRST_SECONDS) {
          double rate = tally.answered() * 1e9 / (System.nanoTime() - begun);
          figures.add("put 100x10, first " + FIRST_SECONDS + " s", "per second", rate);
        }
      }
      resident("under load");
    }
    if (tally.refused() > 0 || tally.answered() == 0) {
      throw new IOException("puts were refused or not answered: " + tally.firstError());
    }
  }

  private void second(int number, LoadLoop loop, Tally tally) throws IOException {
    long before = tally.answered();
    long begun = System.nanoTime();
    loop.run(1_000_000_000L);
    double seconds = (System.nanoTime() - begun) / 1e9;
    figures.add("put 100x10, second " + number, "per second", (tally.answered() - before) / seconds);
  }
}
