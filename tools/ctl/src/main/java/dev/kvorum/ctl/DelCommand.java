package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// `del`.
final class DelCommand {
  private static final int SECOND_THOUGHTS_SECONDS = 2;

  private DelCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    ProtoWriter request = request(call);
    try (Session session = Session.open(call)) {
      show(session.display(), session.ask("KV/DeleteRange", request));
    }
  }

  /// A `DeleteRangeRequest`. Of a range given by two keys the user is warned first: the second is often meant to be
  /// another key to delete.
  static ProtoWriter request(Invocation call) throws ToolException, InterruptedException {
    if (call.words().isEmpty() || call.words().size() > 2) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "del command needs one argument as key and an optional argument as range_end");
    }
    KeyRange.requireOneWay(call);
    KeyRange range = KeyRange.of(call);
    if (call.words().size() > 1 && !call.truth("range")) {
      call.err().line(
          "Warning: Keys between " + GoText.quote(call.words().get(0)) + " and " + GoText.quote(call.words().get(1))
              + " will be deleted. Please interrupt the command within next 2 seconds to cancel."
              + " You can provide `--range` flag to avoid the delay.");
      call.err().flush();
      TimeUnit.SECONDS.sleep(SECOND_THOUGHTS_SECONDS);
    }
    ProtoWriter request = new ProtoWriter(64);
    request.bytes(Pb.DeleteRangeRequest.KEY, range.key());
    request.bytes(Pb.DeleteRangeRequest.RANGE_END, range.end());
    request.flag(Pb.DeleteRangeRequest.PREV_KV, call.truth("prev-kv"));
    return request;
  }

  static void show(Display display, Message answer) throws ToolException, WireFormatException {
    switch (display.format()) {
      case SIMPLE -> {
        display.out().line(Long.toString(answer.number(Pb.DeleteRangeResponse.DELETED)));
        for (Message pair : answer.messages(Pb.DeleteRangeResponse.PREV_KVS)) {
          Pairs.of(display).show(pair);
        }
      }
      case FIELDS -> {
        display.fields().header(answer);
        display.fields().number("Deleted", answer.number(Pb.DeleteRangeResponse.DELETED));
        for (Message pair : answer.messages(Pb.DeleteRangeResponse.PREV_KVS)) {
          display.fields().pair("Prev", pair);
        }
      }
      default -> display.whole(Shape.DELETE, answer);
    }
  }
}
