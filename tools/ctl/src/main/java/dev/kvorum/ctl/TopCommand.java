package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.time.Duration;

/// `top`.
final class TopCommand {
  private static final Duration WINDOW_MAX = Duration.ofMinutes(5);
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);

  private TopCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    ProtoWriter request = request(call);
    Duration interval = call.flags().duration("interval");
    if (interval.compareTo(INTERVAL_MIN) < 0) {
      throw new ArgumentsException("--interval must be at least 100ms");
    }
    try (Session session = Session.open(call)) {
      InspectionCommands.requireFormat(session.display());
      TopDisplay first = read(session, request);
      if (session.display().format() == Display.Format.JSON) {
        first.printJson();
      } else if (call.truth("once") || !Screen.isAvailable(call.terminal())) {
        call.out().text(first.text());
      } else {
        refresh(session, request, interval, first);
      }
    }
  }

  private static TopDisplay read(Session session, ProtoWriter request)
      throws ToolException, IOException, InterruptedException {
    return new TopDisplay(session.inspect("Activity/Top", request), session.display());
  }

  /// Runs until a signal ends the process. During an outage, the last figures stay below the error.
  private static void refresh(Session session, ProtoWriter request, Duration interval, TopDisplay first)
      throws IOException, InterruptedException {
    Output out = session.display().out();
    out.text("\n".repeat(Screen.rows() - 1)); // moves the earlier output into the scrollback
    TopDisplay latest = first;
    String error = "";
    while (true) {
      int rows = Screen.rows();
      out.text(Screen.frame(error + latest.textWithin(rows - (error.isEmpty() ? 1 : 2)), rows)).flush();
      Thread.sleep(interval);
      try {
        latest = read(session, request);
        error = "";
      } catch (ToolException e) {
        error = "These figures are out of date: " + InspectionText.safe(e.text()) + "\n";
      }
    }
  }

  private static ProtoWriter request(Invocation call) throws ToolException {
    Duration window = call.flags().duration("window");
    if (window.toSeconds() < 1 || window.compareTo(WINDOW_MAX) > 0) {
      throw new ArgumentsException("--window must be between 1s and 5m");
    }
    ProtoWriter request = new ProtoWriter(32);
    request.number(Pb.TopRequest.SECONDS, window.toSeconds());
    request.number(Pb.TopRequest.LIMIT, InspectionCommands.number(call, "limit", 1, 100));
    try {
      request.number(Pb.TopRequest.MEMBER_ID,
          call.text("member").isEmpty() ? 0 : GoText.unsigned(call.text("member"), 16));
    } catch (BadValueException e) {
      throw new ArgumentsException("--member must be a member's ID in hexadecimal");
    }
    request.number(Pb.TopRequest.ORDER, InspectionCommands.order(call, "requests", "bytes", "time"));
    return request;
  }
}
