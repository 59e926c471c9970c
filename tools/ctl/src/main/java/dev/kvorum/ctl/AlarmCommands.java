package dev.kvorum.ctl;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import java.io.IOException;

/// `alarm`: what keeps a cluster from taking writes.
final class AlarmCommands {
  private static final String METHOD = "Maintenance/Alarm";
  private static final int DEACTIVATE = 2;

  private AlarmCommands() {}

  static String name(long alarm) {
    return switch ((int) alarm) {
      case 0 -> "NONE";
      case 1 -> "NOSPACE";
      case 2 -> "CORRUPT";
      default -> "UNKNOWN";
    };
  }

  static void list(Invocation call) throws ToolException, IOException, InterruptedException {
    if (!call.words().isEmpty()) {
      throw new ArgumentsException("alarm list command accepts no arguments");
    }
    try (Session cluster = Session.open(call)) {
      show(cluster.display(), cluster.ask(METHOD, new ProtoWriter(0)));
    }
  }

  /// Ends each alarm there is. What is shown are those that ended, without a header: it takes several answers.
  static void disarm(Invocation call) throws ToolException, IOException, InterruptedException {
    if (!call.words().isEmpty()) {
      throw new ArgumentsException("alarm disarm command accepts no arguments");
    }
    try (Session cluster = Session.open(call)) {
      ProtoWriter ended = new ProtoWriter(32);
      for (Message alarm : cluster.ask(METHOD, new ProtoWriter(0)).messages(2)) {
        ProtoWriter request = new ProtoWriter(16);
        request.number(1, DEACTIVATE);
        request.number(2, alarm.number(1));
        request.number(3, alarm.number(2));
        for (Message one : cluster.ask(METHOD, request).messages(2)) {
          ended.splice(2, one.content());
        }
      }
      show(cluster.display(), new Message(ended.toByteArray()));
    }
  }

  private static void show(Display display, Message answer) throws ToolException, IOException {
    switch (display.format()) {
      case SIMPLE -> {
        for (Message alarm : answer.messages(2)) {
          String member = Long.toUnsignedString(alarm.number(1));
          display.out().line("memberID:" + member + "  alarm:" + name(alarm.number(2)));
        }
      }
      case FIELDS -> {
        Fields fields = display.fields();
        fields.header(answer);
        for (Message alarm : answer.messages(2)) {
          fields.member("MemberID", alarm.number(1));
          fields.bare("AlarmType", name(alarm.number(2)));
          display.out().line("");
        }
      }
      default -> display.whole(Shape.ALARMS, answer);
    }
  }
}
