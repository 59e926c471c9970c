package dev.kvorum.ctl;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.doctor.ExaminedMember;
import dev.kvorum.api.doctor.Finding;
import dev.kvorum.api.doctor.Problem;
import dev.kvorum.api.doctor.Step;
import dev.kvorum.cli.Invocation;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/// Prints the findings of `doctor`. The commands get the user's endpoints and flags, but no password or token.
final class DoctorDisplay {
  private final Display display;
  private final DoctorReport report;
  private final Map<Long, String> reached;
  private final String flags;

  DoctorDisplay(Invocation call, Display display, DoctorReport report) throws WireFormatException {
    this.display = display;
    this.report = report;
    this.reached = report.reached();
    this.flags = flags(call);
  }

  private static String flags(Invocation call) {
    StringBuilder flags = new StringBuilder();
    for (var flag : call.tool().flags()) {
      String name = flag.name();
      if (call.flags().isGiven(name) && !call.terminal().variables().containsKey(GlobalFlags.variable(flag))) {
        String value =
            switch (name) {
              case "cacert", "cert", "key" -> Step.quote(call.text(name));
              case "user" -> Step.quote(call.text(name).split(":", 2)[0]);
              case "auth-jwt-token" -> "\"${TOKEN:?}\"";
              case "insecure-skip-tls-verify", "insecure-transport" -> Boolean.toString(call.truth(name));
              default -> "";
            };
        flags.append(value.isEmpty() ? "" : "--" + name + "=" + value + " ");
      }
    }
    return flags.toString();
  }

  /// Prefers an endpoint that has answered, because an advertised URL may be unreachable from here.
  private String line(Step step) {
    long id = step.memberId();
    if (id == 0) {
      Comparator<ExaminedMember> suitability =
          Comparator.comparing(ExaminedMember::isReachable).thenComparing(member -> member.id() == report.leaderId());
      id = report.members().stream().filter(this::servesHere).max(suitability).map(ExaminedMember::id).orElse(0L);
    }
    return step.line(reached.getOrDefault(id, step.endpoint()), flags);
  }

  private boolean servesHere(ExaminedMember member) {
    return reached.containsKey(member.id())
        && !member.isLearner()
        && report.findings().stream()
            .noneMatch(each -> each.memberId() == member.id() && each.code().equals(Problem.MEMBER_DAMAGED.code()));
  }

  void show(List<Finding> findings, int ignored) {
    long reachable = report.members().stream().filter(ExaminedMember::isReachable).count();
    if (display.format() == Display.Format.JSON) {
      showJson(findings, ignored, reachable);
      return;
    }
    for (Finding finding : findings) {
      print(severity(finding).toUpperCase(Locale.ROOT) + " " + finding.code() + ": " + finding.message());
      print("  " + finding.advice());
      print("  $ " + finding.command(this::line));
      print("");
    }
    String count =
        findings.isEmpty() ? "No findings" : findings.size() + (findings.size() == 1 ? " finding" : " findings");
    int tolerated = report.failuresTolerated();
    print(
        count + (ignored == 0 ? "" : " (" + ignored + " ignored)") + "."
            + (reachable == 0 ? "" : " Members up: " + reachable + " of " + report.members().size() + ".")
            + (tolerated < 0 ? "" : " Voters that may still fail: " + tolerated + "."));
    if (!report.placement().releases().byMember().isEmpty()) {
      print(report.placement().releases().line(this::label));
    }
    if (report.placement().replicas() != null) {
      print(report.placement().replicas().line());
    }
    showPlacement(report.placement());
    showSentences("Before a move back (otherwise do nothing):", report.beforeMoveBack());
    showSentences("Not checked:", report.unchecked());
  }

  private void showSentences(String heading, List<String> sentences) {
    if (!sentences.isEmpty()) {
      print("");
      print(heading);
      sentences.forEach(sentence -> print("  " + sentence));
    }
  }

  private void showPlacement(DoctorPlacement placement) {
    if (placement.links().isEmpty()) {
      return;
    }
    print("");
    if (report.leaderId() != 0) {
      print(("Leader: " + label(report.leaderId()) + ". " + placement.whyLeader()).strip());
    }
    if (placement.hasPriorities()) {
      StringJoiner all = new StringJoiner(", ", "Priorities: ", "");
      placement.priorities().forEach((id, priority) -> all.add(label(id) + "=" + priority));
      print(all.toString());
    }
    print("Links and round trips:");
    for (DoctorPlacement.Link link : placement.links()) {
      String time = String.format(Locale.ROOT, "%.1f ms", link.roundTripNanos() / 1e6);
      String state = link.roundTripNanos() > 0 ? time : link.state();
      print("  " + label(link.memberId()) + " - " + label(link.otherId()) + ": " + state);
    }
  }

  private String label(long id) {
    return report.members().stream()
        .filter(member -> member.id() == id)
        .map(ExaminedMember::label)
        .findFirst()
        .orElse(Long.toHexString(id));
  }

  /// A member's name must not control the terminal.
  private void print(String line) {
    display.out().line(line.replaceAll("[\\p{Cc}\\p{Cf}]", "?"));
  }

  private void showJson(List<Finding> findings, int ignored, long reachable) {
    Json json = display.json().begin('{');
    json.text("status", findings.isEmpty() ? "ok" : severity(findings.getFirst()));
    json.number("members", report.members().size()).number("members_up", reachable);
    json.number("failures_tolerated", report.failuresTolerated()).number("ignored", ignored);
    json.name("findings").begin('[');
    for (Finding finding : findings) {
      json.begin('{').text("severity", severity(finding)).text("code", finding.code());
      if (finding.memberId() != 0) {
        json.text("member_id", Long.toHexString(finding.memberId()));
      }
      json.text("message", finding.message()).text("advice", finding.advice());
      json.text("command", finding.command(this::line)).end('}');
    }
    json.end(']').name("unchecked").begin('[');
    report.unchecked().forEach(json::text);
    json.end(']');
    if (!report.beforeMoveBack().isEmpty()) {
      json.name("before_move_back").begin('[');
      report.beforeMoveBack().forEach(json::text);
      json.end(']');
    }
    if (report.placement().replicas() != null) {
      report.placement().replicas().addTo(json);
    }
    if (!report.placement().releases().byMember().isEmpty()) {
      report.placement().releases().addTo(json);
    }
    addPlacement(json, report.placement());
    json.end('}').line();
  }

  private void addPlacement(Json json, DoctorPlacement placement) {
    if (placement.links().isEmpty()) {
      return;
    }
    if (report.leaderId() != 0) {
      json.text("leader_id", Long.toHexString(report.leaderId())).text("why_leader", placement.whyLeader());
    }
    json.name("priorities").begin('{');
    placement.priorities().forEach((id, priority) -> json.number(Long.toHexString(id), priority));
    json.end('}').name("links").begin('[');
    for (DoctorPlacement.Link link : placement.links()) {
      json.begin('{').text("member_id", Long.toHexString(link.memberId()));
      json.text("other_id", Long.toHexString(link.otherId())).text("state", link.state());
      json.number("round_trip_nanos", link.roundTripNanos()).end('}');
    }
    json.end(']');
  }

  private static String severity(Finding finding) {
    return finding.isCritical() ? "critical" : "warning";
  }
}
