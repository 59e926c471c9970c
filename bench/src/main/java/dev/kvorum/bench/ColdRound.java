package dev.kvorum.bench;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import java.io.IOException;

/// One round of `cold` on one server: start it on nothing, ask it one request of each kind, and start it again on what
/// it has now, this time under load from the moment it is ready.
final class ColdRound {
  /// After a restart a cluster lives on these.
  static final int FIRST_SECONDS = 2;

  /// How long a started server is left alone before its first request: what it still does for its start is none's.
  private static final long SETTLE_MILLIS = 500;

  /// How long after an answer the server's time counts for the request: what it set going goes on.
  private static final long AFTERMATH_MILLIS = 50;

  private static final long WATCH_NANOS_MAX = 10_000_000_000L;

  private final Cold.Options options;
  private final ServerProcess server;
  private final Figures figures;

  ColdRound(Cold.Options options, ServerProcess server, Figures figures) {
    this.options = options;
    this.server = server;
    this.figures = figures;
  }

  /// What the first seconds under load came to.
  Sample run() throws IOException, InterruptedException {
    start("first start");
    Thread.sleep(SETTLE_MILLIS);
    resident("idle");
    askOnce();
    server.stop();
    start("restart");
    return load();
  }

  private void start(String name) throws IOException, InterruptedException {
    server.startUnasked();
    figures.add(name + ", to ready", "s", server.readySeconds());
    figures.add(name + ", server CPU", "s", server.cpuSeconds());
  }

  private void resident(String when) throws IOException {
    figures.add("resident " + when, "MB", server.residentBytes() / 1e6);
    figures.add("resident " + when + ", without mapped files", "MB", server.anonymousBytes() / 1e6);
  }

  private void askOnce() throws IOException, InterruptedException {
    try (LoadLoop loop = new LoadLoop(server.port())) {
      Http2Connection connection = loop.connect();
      PutRequest put = PutRequest.newBuilder().setKey(Template.key(1)).setValue(ByteString.copyFromUtf8("1")).build();
      first("put", () -> loop.call(connection, Template.PUT, put.toByteArray()));
      TxnRequest txn = createUnlessThere(Template.key(0), options.valueBytes());
      first("txn with compare", () -> loop.call(connection, Template.TXN, txn.toByteArray()));
      RangeRequest range = RangeRequest.newBuilder().setKey(Template.key(0)).build();
      first("range", () -> loop.call(connection, Template.RANGE, range.toByteArray()));
      Meter meter = new Meter();
      WatchCall watch = new WatchCall(meter);
      first(
          "watch",
          () -> {
            watch.start(connection);
            if (!loop.run(WATCH_NANOS_MAX, () -> watch.isCreated() || meter.errors() > 0) || meter.errors() > 0) {
              throw new IOException("a watcher was not created; " + meter.firstError());
            }
          });
    }
  }

  private interface Request {
    void run() throws IOException;
  }

  private void first(String name, Request request) throws IOException, InterruptedException {
    CpuClock clock = new CpuClock(server.pid());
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

  private Sample load() throws IOException {
    Load load = new Load(options.valueBytes(), options.keys());
    Meter meter = new Meter();
    try (LoadLoop loop = new LoadLoop(server.port())) {
      Stretch firstSeconds = new Stretch(server, meter);
      load.start(loop, new Row(Row.Kind.PUT, 100, 10, false, false), meter);
      second(1, loop, meter);
      second(2, loop, meter);
      Sample sample = firstSeconds.end();
      figures.add("put 100x10, first " + FIRST_SECONDS + " s", "per second", sample.perSecond());
      for (int second = FIRST_SECONDS + 1; second <= options.seconds(); second++) {
        second(second, loop, meter);
      }
      resident("under load");
      return sample;
    }
  }

  private void second(int number, LoadLoop loop, Meter meter) throws IOException {
    long before = meter.count();
    long begun = System.nanoTime();
    loop.run(1_000_000_000L);
    double seconds = (System.nanoTime() - begun) / 1e9;
    figures.add("put 100x10, second " + number, "per second", (meter.count() - before) / seconds);
  }
}
