package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.Command;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Input;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Program;
import dev.kvorum.cli.Terminal;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;

/// `txn`: reads conditions, what to do if they hold, and what to do if not, each part up to an empty line.
final class TxnCommand {
  /// What a transaction may do: the same commands with the same flags.
  private static final Command REQUESTS =
      Command.tool(
          "txn", "", List.of(), new Command.Group("", KeyCommands.get(), KeyCommands.put(), KeyCommands.del()));

  private final Invocation call;
  /// Of the requests: these have nothing to read.
  private final Terminal terminal;

  private TxnCommand(Invocation call) {
    this.call = call;
    this.terminal = new Terminal(new Input(InputStream.nullInputStream()), call.out(), call.err(), Map.of());
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    if (!call.words().isEmpty()) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "txn command does not accept argument");
    }
    try (Session session = Session.open(call)) {
      ProtoWriter request = new TxnCommand(call).read();
      show(session.display(), session.askPatiently("KV/Txn", request));
    }
  }

  private ProtoWriter read() throws ToolException, IOException, InterruptedException {
    ProtoWriter request = new ProtoWriter(256);
    prompt("compares:");
    for (String line = line(); !line.isEmpty(); line = line()) {
      request.splice(Pb.TxnRequest.COMPARE, Comparison.parse(line));
    }
    prompt("success requests (get, put, del):");
    readRequests(request, Pb.TxnRequest.SUCCESS);
    prompt("failure requests (get, put, del):");
    readRequests(request, Pb.TxnRequest.FAILURE);
    return request;
  }

  private void prompt(String text) {
    if (call.truth("interactive")) {
      call.out().line(text).flush();
    }
  }

  private String line() throws ToolException, IOException {
    String line = call.terminal().in().line();
    if (line == null) {
      throw new ToolException(ExitStatus.INVALID_INPUT, "EOF");
    }
    return line.strip();
  }

  /// @param branch the field of the `TxnRequest` that they go to
  private void readRequests(ProtoWriter to, int branch) throws ToolException, IOException, InterruptedException {
    for (String line = line(); !line.isEmpty(); line = line()) {
      List<String> words = QuotedWords.of(line);
      if (words.size() < 2) {
        throw new ToolException(ExitStatus.INVALID_INPUT, "invalid txn compare request: " + line);
      }
      int operation = to.open(branch);
      Invocation request = parse(line, words);
      switch (request.path()) {
        case "get" -> to.splice(Pb.RequestOp.REQUEST_RANGE, GetCommand.request(request).toByteArray());
        case "put" -> to.splice(Pb.RequestOp.REQUEST_PUT, PutCommand.request(request).toByteArray());
        default -> to.splice(Pb.RequestOp.REQUEST_DELETE_RANGE, DelCommand.request(request).toByteArray());
      }
      to.close(operation);
    }
  }

  private Invocation parse(String line, List<String> words) throws ToolException {
    try {
      Invocation request = Program.read(REQUESTS, words, terminal);
      if (!request.asksForHelp()) {
        return request;
      }
    } catch (ToolException misused) {
      // the line says it all
    }
    throw new ToolException(ExitStatus.INVALID_INPUT, "invalid txn request: " + line);
  }

  private static void show(Display display, Message answer) throws ToolException, WireFormatException {
    switch (display.format()) {
      case SIMPLE -> display.out().line(answer.truth(Pb.TxnResponse.SUCCEEDED) ? "SUCCESS" : "FAILURE");
      case FIELDS -> {
        display.fields().header(answer);
        display.fields().bare("Succeeded", Boolean.toString(answer.truth(Pb.TxnResponse.SUCCEEDED)));
      }
      default -> {
        display.whole(Shape.TXN, answer);
        return;
      }
    }
    for (Message response : answer.messages(Pb.TxnResponse.RESPONSES)) {
      if (display.format() == Display.Format.SIMPLE) {
        display.out().line("");
      }
      if (response.messageOrNull(Pb.ResponseOp.RESPONSE_RANGE) != null) {
        GetCommand.show(display, response.message(Pb.ResponseOp.RESPONSE_RANGE));
      } else if (response.messageOrNull(Pb.ResponseOp.RESPONSE_PUT) != null) {
        PutCommand.show(display, response.message(Pb.ResponseOp.RESPONSE_PUT));
      } else {
        DelCommand.show(display, response.message(Pb.ResponseOp.RESPONSE_DELETE_RANGE));
      }
    }
  }
}
