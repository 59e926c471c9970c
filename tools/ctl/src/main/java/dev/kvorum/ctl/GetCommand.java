package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallStream;
import java.io.IOException;
import java.util.Locale;

/// `get`.
final class GetCommand {
  private static final int STREAM_ATTEMPTS_MAX = 10;

  private GetCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    ProtoWriter request = request(call);
    try (Session session = Session.open(call)) {
      Message answer = call.truth("stream") ? streamed(session, request) : session.ask("KV/Range", request);
      Display display = session.display();
      if (call.truth("count-only") && display.format() != Display.Format.FIELDS) {
        throw new ToolException(ExitStatus.BAD_ARGUMENTS, "--count-only is only for `--write-out=fields`");
      }
      boolean hasKeys = !call.truth("print-value-only");
      if (!hasKeys && display.format() != Display.Format.SIMPLE) {
        throw new ToolException(ExitStatus.BAD_ARGUMENTS, "print-value-only is only for `--write-out=simple`");
      }
      if (display.format() == Display.Format.SIMPLE) {
        pairs(new Pairs(call.out(), display.isHex(), hasKeys), answer);
      } else {
        show(display, answer);
      }
    }
  }

  /// A `RangeRequest`.
  static ProtoWriter request(Invocation call) throws ToolException {
    if (call.words().isEmpty()) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "get command needs one argument as key and an optional argument as range_end");
    }
    KeyRange.requireOneWay(call);
    if (call.truth("keys-only") && call.truth("count-only")) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
    }
    boolean isSerializable = isSerializable(call);
    KeyRange range = KeyRange.of(call);
    int order = order(call.text("order"));
    int target = target(call.text("sort-by"));
    checkOrder(call, "min-create-rev", "max-create-rev", "CreateRev");
    checkOrder(call, "min-mod-rev", "max-mod-rev", "ModRev");
    ProtoWriter request = new ProtoWriter(64);
    request.bytes(Pb.RangeRequest.KEY, range.key());
    request.bytes(Pb.RangeRequest.RANGE_END, range.end());
    request.number(Pb.RangeRequest.LIMIT, call.number("limit"));
    request.number(Pb.RangeRequest.REVISION, Math.max(0, call.number("rev")));
    // keys come in order anyhow, and a server that is to sort reads all of them first
    request.number(Pb.RangeRequest.SORT_ORDER, target == 0 && order == 1 ? 0 : order);
    request.number(Pb.RangeRequest.SORT_TARGET, target);
    request.flag(Pb.RangeRequest.SERIALIZABLE, isSerializable);
    request.flag(Pb.RangeRequest.KEYS_ONLY, call.truth("keys-only"));
    request.flag(Pb.RangeRequest.COUNT_ONLY, call.truth("count-only"));
    request.number(Pb.RangeRequest.MIN_MOD_REVISION, Math.max(0, call.number("min-mod-rev")));
    request.number(Pb.RangeRequest.MAX_MOD_REVISION, Math.max(0, call.number("max-mod-rev")));
    request.number(Pb.RangeRequest.MIN_CREATE_REVISION, Math.max(0, call.number("min-create-rev")));
    request.number(Pb.RangeRequest.MAX_CREATE_REVISION, Math.max(0, call.number("max-create-rev")));
    return request;
  }

  /// By `--consistency`.
  static boolean isSerializable(Invocation call) throws ToolException {
    String consistency = call.text("consistency");
    return switch (consistency) {
      case "s" -> true;
      case "l" -> false;
      default ->
          throw new ToolException(
              ExitStatus.BAD_FEATURE, "unknown consistency flag " + GoText.quote(consistency));
    };
  }

  private static int order(String name) throws ToolException {
    return switch (name.toUpperCase(Locale.ROOT)) {
      case "" -> 0;
      case "ASCEND" -> 1;
      case "DESCEND" -> 2;
      default -> throw new ToolException(ExitStatus.BAD_FEATURE, "bad sort order " + name);
    };
  }

  private static int target(String name) throws ToolException {
    return switch (name.toUpperCase(Locale.ROOT)) {
      case "", "KEY" -> 0;
      case "VERSION" -> 1;
      case "CREATE" -> 2;
      case "MODIFY" -> 3;
      case "VALUE" -> 4;
      default -> throw new ToolException(ExitStatus.BAD_FEATURE, "bad sort target " + name);
    };
  }

  private static void checkOrder(Invocation call, String min, String max, String name) throws ToolException {
    if (call.number(max) > 0 && call.number(min) > call.number(max)) {
      throw new ToolException(
          ExitStatus.BAD_FEATURE,
          "getMin" + name + "(=" + call.number(min) + ") > getMax" + name + "(=" + call.number(max) + ")");
    }
  }

  /// Starts again if the server refuses the stream because users or roles have changed.
  private static Message streamed(Session session, ProtoWriter request)
      throws ToolException, WireFormatException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return readStream(session, request);
      } catch (CallException e) {
        if (attempt == STREAM_ATTEMPTS_MAX || !session.calls().renewToken(e.text())) {
          throw Session.refused(e);
        }
      }
    }
  }

  /// The pieces of a `RangeStream` as one `RangeResponse`.
  private static Message readStream(Session session, ProtoWriter request)
      throws CallException, ToolException, WireFormatException, InterruptedException {
    Message header = null;
    boolean more = false;
    long count = 0;
    ProtoWriter pairs = new ProtoWriter(1 << 12);
    try (CallStream stream = session.stream("KV/RangeStream", request, session.patience())) {
      for (byte[] next = stream.next(); next != null; next = stream.next()) {
        Message piece = new Message(next).message(Pb.RangeStreamResponse.RANGE_RESPONSE);
        header = piece.messageOrNull(Pb.RangeResponse.HEADER) == null ? header : piece.header();
        more |= piece.truth(Pb.RangeResponse.MORE);
        count = Math.max(count, piece.number(Pb.RangeResponse.COUNT));
        for (Message pair : piece.messages(Pb.RangeResponse.KVS)) {
          pairs.splice(Pb.RangeResponse.KVS, pair.content());
        }
      }
    }
    ProtoWriter whole = new ProtoWriter(64);
    if (header != null) {
      whole.splice(Pb.RangeResponse.HEADER, header.content());
    }
    whole.append(pairs.finish());
    whole.flag(Pb.RangeResponse.MORE, more);
    whole.number(Pb.RangeResponse.COUNT, count);
    return new Message(whole.toByteArray());
  }

  static void show(Display display, Message answer) throws ToolException, WireFormatException {
    switch (display.format()) {
      case SIMPLE -> pairs(Pairs.of(display), answer);
      case FIELDS -> {
        Fields fields = display.fields();
        fields.header(answer);
        for (Message pair : answer.messages(Pb.RangeResponse.KVS)) {
          fields.pair("", pair);
        }
        fields.bare("More", Boolean.toString(answer.truth(Pb.RangeResponse.MORE)));
        fields.number("Count", answer.number(Pb.RangeResponse.COUNT));
      }
      default -> display.whole(Shape.RANGE, answer);
    }
  }

  private static void pairs(Pairs pairs, Message answer) throws WireFormatException {
    for (Message pair : answer.messages(Pb.RangeResponse.KVS)) {
      pairs.show(pair);
    }
  }
}
