package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.io.IOException;

/// `put`.
final class PutCommand {
  private static final byte[] NONE = {};

  private PutCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    ProtoWriter request = request(call);
    try (Session session = Session.open(call)) {
      show(session.display(), session.ask("KV/Put", request));
    }
  }

  /// A `PutRequest`; its value may be all that is on stdin.
  static ProtoWriter request(Invocation call) throws ToolException, IOException {
    boolean keepsValue = call.truth("ignore-value");
    if (keepsValue && call.words().size() > 1) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "put command needs only 1 argument when 'ignore-value' is set");
    }
    byte[] value = NONE;
    if (!keepsValue && call.words().size() > 1) {
      value = NativeText.encode(call.words().get(1));
    } else if (!keepsValue && !call.words().isEmpty()) {
      value = call.terminal().in().rest();
    }
    if (call.words().isEmpty() || (call.words().size() == 1 && !keepsValue && value.length == 0)) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "put command needs 1 argument and input from stdin or 2 arguments");
    }
    ProtoWriter request = new ProtoWriter(value.length + 64);
    request.bytes(Pb.PutRequest.KEY, NativeText.encode(call.words().getFirst()));
    request.bytes(Pb.PutRequest.VALUE, value);
    request.number(Pb.PutRequest.LEASE, lease(call.text("lease")));
    request.flag(Pb.PutRequest.PREV_KV, call.truth("prev-kv"));
    request.flag(Pb.PutRequest.IGNORE_VALUE, keepsValue);
    request.flag(Pb.PutRequest.IGNORE_LEASE, call.truth("ignore-lease"));
    return request;
  }

  private static long lease(String id) throws ToolException {
    try {
      return GoText.number(id, 16);
    } catch (BadValueException e) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "bad lease ID (" + e.getMessage() + "), expecting ID in Hex");
    }
  }

  static void show(Display display, Message answer) throws ToolException, WireFormatException {
    Message before = answer.messageOrNull(Pb.PutResponse.PREV_KV);
    switch (display.format()) {
      case SIMPLE -> {
        display.out().line("OK");
        if (before != null) {
          Pairs.of(display).show(before);
        }
      }
      case FIELDS -> {
        display.fields().header(answer);
        if (before != null) {
          display.fields().pair("Prev", before);
        }
      }
      default -> display.whole(Shape.PUT, answer);
    }
  }
}
