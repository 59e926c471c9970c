package dev.kvorum.server.metrics;

import static dev.kvorum.testing.ReferencePage.fact;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.TestServer;
import dev.kvorum.testing.ReferencePage;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// Reads the registries of real members, because a scrape omits the metrics that have no series yet.
class MetricsReferenceTest {
  private static final String INTRODUCTION =
      """
      A member serves `/metrics` on its client URLs and on `--listen-metrics-urls`. [Monitoring]\
      (../operating/monitoring.md) shows how to collect the metrics and load the [alerts](#alerts).

      The names that begin with `kvorum_` are Kvorum's own. All other names are etcd's, including those of the gauges \
      that end in `_total`. A metric with labels can be absent until its first event. The `go_` metrics describe the \
      JVM.
      """;

  /// The labels of Kvorum's metrics whose values all exist from the start.
  private static final Set<String> ENUM_LABELS = Set.of("cause", "reason", "resource", "step");

  private static final Pattern OWN_NAME = Pattern.compile("\"(kvorum_\\w+)\"");

  /// @param flag what turns the metric on; empty if every member has it
  private record Entry(MetricFamily<?> family, String flag) {}

  private final ReferencePage page =
      new ReferencePage("metrics", "Metrics and alerts", "the registry of a member and from `dist/share/alerts.yml`");
  private final Map<String, Entry> unlisted = new TreeMap<>();

  @TempDir Path directory;

  @Test
  void thePageIsUpToDate() throws Exception {
    collect();
    collect("--metrics=extensive");
    collect("--audit-log-path", directory.resolve("audit.log").toString());
    collect("--backup-url", Files.createDirectory(directory.resolve("backup")).toUri().toString());
    collect("--quota-file", Files.writeString(directory.resolve("quotas.yml"), "quotas: []").toString());
    assertThat(unlisted.keySet()).as("a feature with metrics needs a call of collect").containsAll(namesInSources());

    page.add(INTRODUCTION);
    addMetrics("Leader and Raft", "leader|learner|proposals|heartbeat|read_indexes");
    addMetrics("Continuous backup", "^kvorum_backup");
    addMetrics("Damage and self-healing", "^kvorum_(healing|scrub|set_aside|member_damaged)");
    addMetrics("Memory and fair admission", "^kvorum_(memory|admission|large_reads)");
    addMetrics("Quotas", "quota");
    addMetrics("Requests", "^grpc_|client|stream_failures|server_(apply|range|request|slow)");
    addMetrics("Peers", "^etcd_network|^kvorum_peer");
    addMetrics("Watches", "(mvcc|server)_.*(watch|events)");
    addMetrics("Leases", "_lease_");
    addMetrics("Keys and database", "_mvcc_");
    addMetrics("Disk", "_(disk|snap)_");
    addMetrics("Process and JVM", "^(process|os|go|promhttp)_");
    addMetrics("Proxy and v2 store", "_(proxy|store)_");
    addMetrics("State of the member", ".");
    addAlerts();
    page.check();
  }

  private void collect(String... words) throws Exception {
    EtcdServer server = TestServer.start(Files.createTempDirectory(directory, "member"), words);
    try {
      for (MetricFamily<?> family : server.node().metrics().registry().families()) {
        unlisted.putIfAbsent(family.name(), new Entry(family, words.length == 0 ? "" : words[0]));
      }
    } finally {
      server.stop();
    }
  }

  private static Set<String> namesInSources() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String module : List.of("node", "server")) {
      try (Stream<Path> files = Files.walk(Repository.module(module).resolve("src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          OWN_NAME.matcher(Files.readString(file)).results().forEach(name -> names.add(name.group(1)));
        }
      }
    }
    return names;
  }

  /// Adds the metrics whose names contain the pattern, except those of earlier sections.
  private void addMetrics(String title, String pattern) {
    page.add("## " + title);
    for (String name : unlisted.keySet().stream().filter(Pattern.compile(pattern).asPredicate()).toList()) {
      Entry entry = Objects.requireNonNull(unlisted.remove(name));
      MetricFamily<?> family = entry.family();
      page.addEntry(
          name,
          family.help(),
          "Type: " + family.type().name().toLowerCase(Locale.ROOT) + ".",
          labels(family),
          entry.flag().isEmpty() ? "" : "Only with `" + entry.flag() + "`.");
    }
  }

  private static String labels(MetricFamily<?> family) {
    List<String> names = family.labelNames();
    if (names.size() != 1 || !ENUM_LABELS.contains(names.getFirst())) {
      return fact("Labels", names);
    }
    Set<String> values = new TreeSet<>();
    family.forEach((series, metric) -> values.addAll(series));
    return fact("Values of the label `" + names.getFirst() + "`", values);
  }

  private void addAlerts() throws IOException {
    page.add("## Alerts");
    page.add(
        "The archive has these rules for Prometheus in `share/alerts.yml`. A job with `etcd` in its name is one"
            + " cluster. The alerts whose names begin with `Etcd` also work for members that run etcd.");
    String yaml = Files.readString(Repository.root().resolve("dist/share/alerts.yml"));
    JsonElement file = new Gson().toJsonTree(new Load(LoadSettings.builder().build()).loadFromString(yaml));
    for (JsonElement group : file.getAsJsonObject().getAsJsonArray("groups")) {
      group.getAsJsonObject().getAsJsonArray("rules").forEach(rule -> addAlert(rule.getAsJsonObject()));
    }
  }

  private void addAlert(JsonObject rule) {
    String summary = rule.getAsJsonObject("annotations").get("summary").getAsString();
    page.add("### " + rule.get("alert").getAsString());
    page.add(ReferencePage.sentence(summary.replaceAll("\"?\\{\\{ \\$(?:labels\\.)?(\\w+)[^}]*}}\"?", "<$1>")));
    page.add(
        fact("Severity", rule.getAsJsonObject("labels").get("severity").getAsString())
            + " The alert fires when this condition holds"
            + (rule.has("for") ? " for `" + rule.get("for").getAsString() + "`:" : ":"));
    page.add("```text\n" + rule.get("expr").getAsString() + "\n```");
  }
}
