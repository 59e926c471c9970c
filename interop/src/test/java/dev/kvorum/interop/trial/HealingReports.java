package dev.kvorum.interop.trial;

import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Http;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// What one member tells its operator about self-healing: in the log, the audit log, the metrics and the probes.
record HealingReports(Node node, int metricsPort) {
  private static final Pattern STEP = Pattern.compile("\"healing-step\":\"(\\w+)\",\"why\":\"(.*?)\",\"next\":\"");

  record Step(String name, String why) {}

  /// The flags that turn these reports on.
  List<String> flags() {
    return List.of("--listen-metrics-urls=" + metricsUrl(), "--audit-log-path=" + auditLog());
  }

  private String metricsUrl() {
    return "http://" + node.host().address() + ":" + metricsPort;
  }

  private Path auditLog() {
    return node.log().resolveSibling("audit");
  }

  /// The steps of all processes of this member, oldest first.
  List<Step> logged() {
    return stepsIn(node.log());
  }

  private static List<Step> stepsIn(Path file) {
    try {
      String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
      return STEP.matcher(text).results().map(match -> new Step(match.group(1), match.group(2))).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Deletes both logs of a stopped member.
  void clear() {
    Commands.run("rm", node.log().toString(), auditLog().toString());
  }

  long count(String step) {
    return logged().stream().filter(each -> each.name().equals(step)).count();
  }

  /// Waits until the log, the audit log and the metrics show the step.
  ///
  /// @param why a part of the reason
  void await(String step, String why) {
    for (Path file : List.of(node.log(), auditLog())) {
      Await.slowly(
          file + " has the step " + step + ": " + why,
          () -> stepsIn(file).stream().anyMatch(each -> each.name().equals(step) && each.why().contains(why)));
    }
    String series = "kvorum_healing_steps_total{step=\"" + step + "\"}";
    Await.slowly(node + " counts " + series, () -> metric(series) > 0);
  }

  /// NaN if the member does not answer, or has no such series.
  double metric(String series) {
    return Http.metric(metricsUrl(), series);
  }

  Http.Response get(String path) {
    return Http.get(metricsUrl() + path);
  }
}
