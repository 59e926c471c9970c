package dev.kvorum.ctl;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.ctl.UsageTree.Node;
import dev.kvorum.ctl.UsageTree.Sums;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `du`.
final class DuCommand {
  private final Display display;
  private final Columns table = new Columns(3, "KEYS", "LIVE", "HISTORY", "NAME");

  private DuCommand(Display display) {
    this.display = display;
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    if (call.words().size() > 1) {
      throw new ArgumentsException("du takes at most one prefix");
    }
    Bytes prefix = call.words().isEmpty() ? Bytes.EMPTY : Bytes.wrap(NativeText.encode(call.words().getFirst()));
    UsageTree tree = new UsageTree(call);
    try (Session session = Session.open(call)) {
      InspectionCommands.requireFormat(session.display());
      Node top = tree.read(session, prefix);
      Message report = report(session, call.err());
      DatabaseSize database = DatabaseSize.of(report);
      List<QuotaRow> quotas = QuotaRow.of(report, prefix);
      if (session.display().format() == Display.Format.JSON) {
        printJson(session.display().json(), top, quotas, database);
      } else {
        new DuCommand(session.display()).print(top, quotas, database);
      }
    }
  }

  /// The sums are worth printing even if this call fails.
  private static Message report(Session session, Output err) throws InterruptedException {
    try {
      return session.inspect("Diagnosis/Report", new ProtoWriter(0));
    } catch (ToolException e) {
      err.line("Warning: the size of the database is unknown: " + e.text());
      return Message.EMPTY;
    }
  }

  private void print(Node top, List<QuotaRow> quotas, @Nullable DatabaseSize database) {
    addChildren(top, "");
    addRow(top.sums(), "(in total)");
    display.out().text(table.text());
    if (!quotas.isEmpty()) {
      display.out().line("").text(QuotaRow.table(quotas, display));
    }
    if (database != null) {
      display.out().line("").line(database.text());
    }
  }

  private void addChildren(Node node, String indent) {
    for (Node child : node.children()) {
      addRow(child.sums(), indent + InspectionText.key(child.key().array(), display));
      addChildren(child, indent + "  ");
    }
    if (!node.rest().equals(Sums.ZERO)) {
      addRow(node.rest(), indent + "(the rest)");
    }
  }

  private void addRow(Sums sums, String name) {
    table.row(Long.toString(sums.keys()), ByteSize.text(sums.liveBytes()), ByteSize.text(sums.historyBytes()), name);
  }

  private static void printJson(Json json, Node top, List<QuotaRow> quotas, @Nullable DatabaseSize database) {
    fields(json.begin('{'), top);
    if (!quotas.isEmpty()) {
      json.name("quotas").begin('[');
      quotas.forEach(quota -> quota.write(json));
      json.end(']');
    }
    if (database != null) {
      database.write(json.name("database"));
    }
    json.end('}').line();
  }

  private static Json fields(Json json, Node node) {
    fields(json.name("key").bytes(node.key().array()).truth("is_prefix", node.isPrefix()), node.sums());
    json.name("children").begin('[');
    for (Node child : node.children()) {
      fields(json.begin('{'), child).end('}');
    }
    json.end(']');
    if (!node.rest().equals(Sums.ZERO)) {
      fields(json.name("rest").begin('{'), node.rest()).end('}');
    }
    return json;
  }

  private static Json fields(Json json, Sums sums) {
    json.number("keys", sums.keys()).number("live_bytes", sums.liveBytes());
    return json.number("history_bytes", sums.historyBytes());
  }
}
