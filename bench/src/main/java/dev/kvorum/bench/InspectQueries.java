package dev.kvorum.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.api.inspectpb.SearchResponse;
import dev.kvorum.api.inspectpb.UsageRequest;
import dev.kvorum.api.inspectpb.UsageResponse;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Times levels of the tree and searches on a full member, while puts change random keys.
final class InspectQueries {
  private static final double LEVEL_MILLIS = 200;
  private static final double SEARCH_MILLIS = 1_000;
  private static final double NO_TARGET = Double.POSITIVE_INFINITY;
  private static final long PAUSE_MILLIS = 200;

  private final Inspect.Options options;

  private interface Transport {
    byte[] call(String method, MessageLite request) throws IOException;
  }

  private interface Pages {
    /// @return the number of keys that the answers cover
    long read(Transport transport) throws IOException;
  }

  private record Query(String name, double targetMillis, Pages pages) {}

  InspectQueries(Inspect.Options options) {
    this.options = options;
  }

  private List<Query> queries() {
    return List.of(
        new Query("none", NO_TARGET, transport -> options.keys()),
        new Query("level of 100 prefixes", LEVEL_MILLIS, level("/", UsageRequest.Order.NAME)),
        new Query("level of 100 prefixes, by size", LEVEL_MILLIS, level("/", UsageRequest.Order.BYTES)),
        new Query("level of all keys", LEVEL_MILLIS, level(":", UsageRequest.Order.NAME)),
        new Query("level of all keys, by size", LEVEL_MILLIS, level(":", UsageRequest.Order.BYTES)),
        new Query("search of keys", SEARCH_MILLIS, search("POD-00000x", false, false)),
        new Query("search of keys, regular expression", SEARCH_MILLIS, search("ns-4\\d/pod-0+[x-z]$", true, false)),
        new Query("search of keys, expression without a literal", SEARCH_MILLIS, search("\\d{4}[x-z]", true, false)),
        new Query("search of keys, alternatives", SEARCH_MILLIS, search("(nginx|redis)-\\d+", true, false)),
        new Query("search of values", NO_TARGET, search("no such value", false, true)));
  }

  private static Pages level(String delimiter, UsageRequest.Order order) {
    UsageRequest request =
        UsageRequest.newBuilder()
            .setPrefix(ByteString.copyFromUtf8("/registry/pods/"))
            .setDelimiter(ByteString.copyFromUtf8(delimiter))
            .setOrder(order)
            .build();
    return transport -> UsageResponse.parseFrom(transport.call("Usage", request)).getTotal().getKeys();
  }

  /// The patterns match nothing, so that all keys are searched.
  private static Pages search(String pattern, boolean isRegex, boolean inValues) {
    SearchRequest.Builder request =
        SearchRequest.newBuilder()
            .setPattern(ByteString.copyFromUtf8(pattern))
            .setIgnoreCase(true)
            .setIsRegex(isRegex)
            .setInValues(inValues);
    return transport -> {
      long searched = 0;
      do {
        SearchResponse page = SearchResponse.parseFrom(transport.call("Search", request.build()));
        searched += page.getSearchedKeys();
        request.setStart(page.getNext());
      } while (!request.getStart().isEmpty());
      return searched;
    };
  }

  /// @return whether each median has met its target
  boolean run() throws IOException, InterruptedException {
    try (Cluster cluster = new Cluster("ours", options.ours(), options.site(), 1)) {
      options.startAndFill(cluster);
      try (LoadLoop loop = new LoadLoop(cluster.port());
          SteadyPuts puts =
              new SteadyPuts(
                  cluster.port(), 10, options.rate(), Inspect.put(), random -> random.nextInt(options.keys()))) {
        Http2Connection connection = loop.connect();
        Transport transport =
            (method, request) -> loop.call(connection, "/inspectpb.Keyspace/" + method, request.toByteArray());
        TimeUnit.SECONDS.sleep(5); // a change of the load makes the JVM compile again
        System.out.println("| query | first, ms | median, ms | longest, ms | p99 of puts, ms | target |");
        System.out.println("|---|---|---|---|---|---|");
        boolean isMet = true;
        for (Query query : queries()) {
          isMet &= measure(query, transport, puts);
        }
        return isMet;
      }
    }
  }

  private boolean measure(Query query, Transport transport, SteadyPuts puts) throws IOException, InterruptedException {
    Tally tally = puts.count();
    double[] millis = new double[options.turns()];
    for (int turn = 0; turn < millis.length; turn++) {
      long begun = System.nanoTime();
      long keys = query.pages().read(transport);
      millis[turn] = (System.nanoTime() - begun) / 1e6;
      if (keys != options.keys()) {
        throw new IOException(query.name() + " has covered " + keys + " keys");
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    puts.requireSuccess(tally);
    double first = millis[0];
    Arrays.sort(millis);
    double median = millis[millis.length / 2];
    boolean isMet = median <= query.targetMillis();
    String verdict = "%.0f ms, %s".formatted(query.targetMillis(), isMet ? "met" : "MISSED");
    System.out.printf(
        "| %s | %.0f | %.0f | %.0f | %.1f | %s |%n",
        query.name(), first, median, millis[millis.length - 1], tally.millisAt(99),
        Double.isFinite(query.targetMillis()) ? verdict : "");
    return isMet;
  }
}
