package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import java.io.IOException;

/// `alarm`: what keeps a cluster from taking writes.
final class AlarmCommands {
  private static final String METHOD = "Maintenance/Alarm";

  private AlarmCommands() {}

  static String name(long alarm) {
    return switch ((int) alarm) {
      case Pb.AlarmType.NONE -> "NONE";
      case Pb.AlarmType.NOSPACE -> "NOSPACE";
      case Pb.AlarmType.CORRUPT -> "CORRUPT";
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

  /// Clears all alarms. It prints the cleared alarms without a header, because they come from several responses.
  static void disarm(Invocation call) throws ToolException, IOException, InterruptedException {
    if (!call.words().isEmpty()) {
      throw new ArgumentsException("alarm disarm command accepts no arguments");
    }
    try (Session cluster = Session.open(call)) {
      ProtoWriter ended = new ProtoWriter(32);
      for (Message alarm : cluster.ask(METHOD, new ProtoWriter(0)).messages(Pb.AlarmResponse.ALARMS)) {
        ProtoWriter request = new ProtoWriter(16);
        request.number(Pb.AlarmRequest.ACTION, Pb.AlarmRequest.AlarmAction.DEACTIVATE);
        request.number(Pb.AlarmRequest.MEMBER_ID, alarm.number(Pb.AlarmMember.MEMBER_ID));
        request.number(Pb.AlarmRequest.ALARM, alarm.number(Pb.AlarmMember.ALARM));
        for (Message one : cluster.ask(METHOD, request).messages(Pb.AlarmResponse.ALARMS)) {
          ended.splice(Pb.AlarmResponse.ALARMS, one.content());
        }
      }
      show(cluster.display(), new Message(ended.toByteArray()));
    }
  }

  private static void show(Display display, Message answer) throws ToolException, IOException {
    switch (display.format()) {
      case SIMPLE -> {
        for (Message alarm : answer.messages(Pb.AlarmResponse.ALARMS)) {
          String member = Long.toUnsignedString(alarm.number(Pb.AlarmMember.MEMBER_ID));
          display.out().line("memberID:" + member + "  alarm:" + name(alarm.number(Pb.AlarmMember.ALARM)));
        }
      }
      case FIELDS -> {
        Fields fields = display.fields();
        fields.header(answer);
        for (Message alarm : answer.messages(Pb.AlarmResponse.ALARMS)) {
          fields.member("MemberID", alarm.number(Pb.AlarmMember.MEMBER_ID));
          fields.bare("AlarmType", name(alarm.number(Pb.AlarmMember.ALARM)));
          display.out().line("");
        }
      }
      default -> display.whole(Shape.ALARMS, answer);
    }
  }
}
