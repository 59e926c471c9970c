package dev.kvorum.bench.throughput;

import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.load.Load;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// One line of the table: what the clients do, and how many of them.
///
/// `conns` connections with `inflight` requests in flight on each. `isFresh` rows measure a server restarted after its
/// keys were written, the others one that has just taken a burst of puts: etcd reads at a different price in either.
record Row(Kind kind, int conns, int inflight, boolean isSerializable, boolean isFresh) {
  enum Kind {
    PUT,
    TXN,
    RANGE,
    WATCH,
    LEASE_KEEPALIVE;

    boolean readsKeys() {
      return this == RANGE || this == TXN;
    }
  }

  String name() {
    StringBuilder name = new StringBuilder(Arguments.word(kind)).append(' ').append(conns).append('x').append(inflight);
    if (kind == Kind.RANGE) {
      name.append(isSerializable ? " serializable" : " linearizable").append(isFresh ? ", fresh" : ", after puts");
    }
    return name.toString();
  }

  /// Starts the clients, which write to `tally`.
  void start(Load load, LoadLoop loop, Tally tally) throws IOException {
    switch (kind) {
      case PUT -> load.startCalls(loop, conns, inflight, Template.put(load.valueBytes()), tally);
      case TXN -> load.startCalls(loop, conns, inflight, Template.txn(load.valueBytes()), tally);
      case RANGE -> load.startCalls(loop, conns, inflight, Template.range(isSerializable), tally);
      case WATCH -> load.startWatch(loop, conns, inflight, tally);
      case LEASE_KEEPALIVE -> load.startKeepAlive(loop, conns, inflight, tally);
    }
  }

  /// The rows a command asks for: `all`, or the words of kinds.
  ///
  /// @param conns 0 for the usual shapes of each kind
  static List<Row> of(String command, int conns, int inflight) {
    List<Kind> all = List.of(Kind.values());
    Stream<Kind> kinds =
        command.equals("all")
            ? all.stream()
            : Stream.of(command.split(",", -1)).map(word -> Arguments.constant("ROW", word, all)).distinct().sorted();
    return kinds.flatMap(kind -> conns > 0 ? of(kind, conns, inflight) : usual(kind)).toList();
  }

  private static Stream<Row> usual(Kind kind) {
    return switch (kind) {
      case PUT -> Stream.concat(of(kind, 1, 1), of(kind, 100, 10));
      case TXN, RANGE -> of(kind, 100, 10);
      case WATCH, LEASE_KEEPALIVE -> of(kind, 100, 1);
    };
  }

  private static Stream<Row> of(Kind kind, int conns, int inflight) {
    if (kind != Kind.RANGE) {
      return Stream.of(new Row(kind, conns, inflight, false, false));
    }
    return Stream.of(false, true)
        .flatMap(serial -> Stream.of(true, false).map(isFresh -> new Row(kind, conns, inflight, serial, isFresh)));
  }
}
