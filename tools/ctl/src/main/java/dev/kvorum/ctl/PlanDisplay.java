package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// Prints the plan of a `cluster` command.
final class PlanDisplay {
  private static final List<Map.Entry<String, Integer>> FACTS =
      List.of(
          Map.entry("Cluster", Pb.PlanSummary.CLUSTER), Map.entry("Source", Pb.PlanSummary.SOURCE),
          Map.entry("Revision", Pb.PlanSummary.REVISION), Map.entry("Loss", Pb.PlanSummary.LOSS));
  private static final List<Map.Entry<String, Integer>> OF_CHANGE =
      List.of(
          Map.entry("subject", Pb.PlannedChange.SUBJECT), Map.entry("now", Pb.PlannedChange.NOW),
          Map.entry("afterwards", Pb.PlannedChange.AFTERWARDS));
  private static final List<Map.Entry<String, Integer>> OF_MEMBER =
      List.of(
          Map.entry("name", Pb.PlannedMember.NAME), Map.entry("role", Pb.PlannedMember.ROLE),
          Map.entry("state", Pb.PlannedMember.STATE), Map.entry("next_role", Pb.PlannedMember.NEXT_ROLE));

  private PlanDisplay() {}

  static void show(Display display, Message summary, boolean hasBegun) throws WireFormatException {
    if (display.format() == Display.Format.JSON) {
      showJson(display.json().begin('{').truth("has_begun", hasBegun), summary);
    } else if (!summary.messages(Pb.PlanSummary.MEMBERS).isEmpty()) {
      showText(display.out(), summary);
    }
  }

  private static void showText(Output out, Message summary) throws WireFormatException {
    List<Message> members = summary.messages(Pb.PlanSummary.MEMBERS);
    out.line(fill(new Columns(0, "MEMBER", "ROLE", "STATE", "AFTERWARDS"), members, OF_MEMBER).text());
    List<Message> changes = summary.messages(Pb.PlanSummary.CHANGES);
    if (!changes.isEmpty()) {
      out.line(fill(new Columns(0, "DATA", "NOW", "AFTERWARDS"), changes, OF_CHANGE).text());
    }
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, Integer> fact : FACTS) {
      summary.texts(fact.getValue()).forEach(text -> lines.add("%-9s %s".formatted(fact.getKey() + ":", text)));
    }
    lines.add("");
    List<String> steps = summary.texts(Pb.PlanSummary.STEPS);
    IntStream.range(0, steps.size()).forEach(i -> lines.add((i + 1) + ". " + steps.get(i)));
    summary.texts(Pb.PlanSummary.WARNINGS).forEach(text -> lines.addAll(List.of("", "Warning: " + text)));
    lines.forEach(line -> out.line(InspectionText.printable(line)));
    out.line("");
  }

  private static Columns fill(Columns table, List<Message> rows, List<Map.Entry<String, Integer>> fields)
      throws WireFormatException {
    for (Message row : rows) {
      String[] cells = new String[fields.size()];
      for (int i = 0; i < cells.length; i++) {
        cells[i] = InspectionText.printable(row.text(fields.get(i).getValue()));
      }
      table.row(cells);
    }
    return table;
  }

  private static void addRows(Json json, List<Message> rows, List<Map.Entry<String, Integer>> fields)
      throws WireFormatException {
    json.begin('[');
    for (Message row : rows) {
      json.begin('{');
      for (Map.Entry<String, Integer> field : fields) {
        json.text(field.getKey(), row.text(field.getValue()));
      }
      json.end('}');
    }
    json.end(']');
  }

  private static void showJson(Json json, Message summary) throws WireFormatException {
    addRows(json.name("members"), summary.messages(Pb.PlanSummary.MEMBERS), OF_MEMBER);
    addRows(json.name("changes"), summary.messages(Pb.PlanSummary.CHANGES), OF_CHANGE);
    for (Map.Entry<String, Integer> fact : FACTS) {
      json.text(fact.getKey().toLowerCase(Locale.ROOT), summary.text(fact.getValue()));
    }
    json.name("steps").begin('[');
    summary.texts(Pb.PlanSummary.STEPS).forEach(json::text);
    json.end(']').name("warnings").begin('[');
    summary.texts(Pb.PlanSummary.WARNINGS).forEach(json::text);
    json.end(']').end('}').line();
  }
}
