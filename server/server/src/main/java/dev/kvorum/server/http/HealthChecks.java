package dev.kvorum.server.http;

import dev.kvorum.healing.Healing;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.Member;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `/health`, `/livez` and `/readyz`, as etcd answers them.
final class HealthChecks {
  private static final int HEALTHY = 200;
  private static final String JSON_HEALTHY = "{\"health\":\"true\",\"reason\":\"\"}";

  private static final Logger LOG = LoggerFactory.getLogger(HealthChecks.class);

  private final Member member;
  private final EtcdMetrics metrics;
  private final List<Check> live;
  private final List<Check> ready;

  HealthChecks(Member member, EtcdMetrics metrics) {
    this.member = member;
    this.metrics = metrics;
    Check corruption =
        new Check("data_corruption", (caller, done) -> done.accept(corruption()));
    Check serializable = new Check("serializable_read", (caller, done) -> member.probe(false, caller, done));
    Check linearizable = new Check("linearizable_read", (caller, done) -> member.probe(true, caller, done));
    Check voter =
        new Check(
            "non_learner", (caller, done) -> done.accept(member.isPlainLearner() ? "not supported for learner" : null));
    this.live = List.of(serializable);
    this.ready = List.of(corruption, serializable, linearizable, voter);
  }

  /// Reports null when the check passes, and otherwise the reason.
  @FunctionalInterface
  private interface Probe {
    void run(Caller caller, Consumer<@Nullable String> done);
  }

  private record Check(String name, Probe probe) {}

  private record Finding(String name, @Nullable String trouble) {}

  /// The finding itself is not shown, because it can name keys.
  private @Nullable String corruption() {
    if (member.damage().isFound()) {
      return Damage.refusal().text();
    }
    return corrupt() ? "alarm activated: CORRUPT" : null;
  }

  private boolean corrupt() {
    return member.alarms().stream().anyMatch(alarm -> alarm.type().equals(AlarmType.CORRUPT));
  }

  void health(HttpQuery query, Caller caller, Consumer<HttpAnswer> reply) {
    findHealth(
        query,
        caller,
        answer -> {
          (answer.status() == HEALTHY ? metrics.healthSuccesses : metrics.healthFailures).increment();
          reply.accept(answer);
        });
  }

  private void findHealth(HttpQuery query, Caller caller, Consumer<HttpAnswer> reply) {
    for (AlarmMember alarm : member.alarms()) {
      if (!query.all("exclude").contains(alarm.type().toString())) {
        LOG.atWarn().addKeyValue("alarm", alarm.type().toString()).log("serving /health false due to an alarm");
        reply.accept(unhealthy("ALARM " + alarm.type().toString()));
        return;
      }
    }
    boolean serializable = query.isTrue("serializable");
    if (!serializable && !member.hasLeader()) {
      LOG.warn("serving /health false; no leader");
      reply.accept(unhealthy("RAFT NO LEADER"));
      return;
    }
    member.probe(
        !serializable,
        caller,
        trouble ->
            reply.accept(
                trouble == null ? HttpAnswer.plain(200, JSON_HEALTHY) : unhealthy("RANGE ERROR:" + trouble)));
  }

  private static HttpAnswer unhealthy(String reason) {
    String output = "{\"health\":\"false\",\"reason\":\"" + reason + "\"}";
    LOG.atWarn().addKeyValue("output", output).addKeyValue("status-code", 503).log("/health error");
    return HttpAnswer.error(503, output);
  }

  void kubernetes(HttpQuery query, Caller caller, Consumer<HttpAnswer> reply) {
    boolean isLive = query.path().startsWith("/livez");
    String root = isLive ? "/livez" : "/readyz";
    List<Check> checks = isLive ? live : ready;
    String rest = query.path().substring(root.length());
    if (rest.isEmpty()) {
      checks = checks.stream().filter(check -> !query.all("exclude").contains(check.name())).toList();
    } else {
      checks = checks.stream().filter(check -> rest.equals("/" + check.name())).toList();
      if (checks.isEmpty()) {
        reply.accept(HttpAnswer.notFound());
        return;
      }
    }
    if (!query.isGet()) {
      LOG.atWarn().addKeyValue("path", query.path()).addKeyValue("status-code", 405).log("Health request error");
      reply.accept(HttpAnswer.methodNotAllowed("GET"));
      return;
    }
    run(
        checks,
        0,
        new ArrayList<>(),
        caller,
        findings -> {
          findings.forEach(finding -> count(root.substring(1), finding));
          reply.accept(answer(query, findings));
        });
  }

  private void count(String type, Finding finding) {
    boolean well = finding.trouble() == null;
    metrics.healthcheck.labels(type, finding.name()).set(well);
    metrics.healthchecks.labels(type, finding.name(), well ? "success" : "error").increment();
  }

  private void run(
      List<Check> checks, int at, List<Finding> findings, Caller caller, Consumer<List<Finding>> done) {
    if (at == checks.size()) {
      done.accept(findings);
      return;
    }
    Check check = checks.get(at);
    check
        .probe()
        .run(
            caller,
            trouble -> {
              findings.add(new Finding(check.name(), trouble));
              run(checks, at + 1, findings, caller, done);
            });
  }

  static String stateLine(StartState state) {
    return "state: " + state.label() + "\n";
  }

  private HttpAnswer answer(HttpQuery query, List<Finding> findings) {
    boolean well = findings.stream().allMatch(finding -> finding.trouble() == null);
    StringBuilder text = new StringBuilder();
    Healing healing = member.extension(Healing.class);
    StartState state = healing == null ? null : healing.startState();
    if (state != null && query.has("verbose") && query.path().equals("/readyz")) {
      text.append(stateLine(state));
    }
    if (!well || query.has("verbose")) {
      for (Finding finding : findings) {
        text.append(
            finding.trouble() == null
                ? "[+]" + finding.name() + " ok\n"
                : "[-]" + finding.name() + " failed: " + finding.trouble() + "\n");
      }
    }
    if (well) {
      return HttpAnswer.plain(200, text + "ok\n").unguessed();
    }
    LOG.atError()
        .addKeyValue("path", query.path())
        .addKeyValue("reason", text.toString())
        .addKeyValue("status-code", 503)
        .log("Health check error");
    return HttpAnswer.error(503, text.toString());
  }
}
