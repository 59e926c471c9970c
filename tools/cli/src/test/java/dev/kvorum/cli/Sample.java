package dev.kvorum.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// A small tool, and what is seen of it when it runs.
record Sample(int status, String out, String err) {
  static final Command TOOL =
      Command.tool(
          "tool",
          "Does this and that",
          List.of(
              Flag.text("write-out", "simple", "the format").withLetter('w').offering("json", "simple"),
              Flag.texts("endpoints", "here", "where"),
              Flag.duration("patience", "5s", "how long")),
          new Command.Group(
              "Daily commands",
              new Command(
                  "get",
                  "<key>",
                  "Reads",
                  Flag.truth("prefix", "all below"),
                  Flag.truth("interactive", "asks").withLetter('i'),
                  Flag.number("limit", 0, "how many")),
              Command.parent(
                  "lease",
                  "About leases",
                  new Command("grant", "<ttl>", "One more"),
                  new Command("list", "", "All"))),
          new Command.Group(
              "Other commands",
              new Command("gather", "", "Gathers", Flag.text("dir", "", "from where").required()),
              Program.COMPLETION,
              Program.HELP,
              Program.OPTIONS));

  /// Runs it: each command prints what it has understood.
  static Sample run(String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(new Input(new ByteArrayInputStream(new byte[0])), new Output(out), new Output(err), Map.of());
    int status =
        new Program(
                TOOL,
                call -> {
                  call.out().line(call.path() + " " + call.words() + " dash " + call.dash());
                  if (call.words().contains("fail")) {
                    throw new ToolException(42, "as told");
                  }
                  for (String flag : List.of("write-out", "endpoints", "patience", "prefix", "limit")) {
                    if (call.flags().isGiven(flag)) {
                      call.out().line(flag + "=" + valueOf(call, flag));
                    }
                  }
                })
            .run(List.of(words), terminal);
    return new Sample(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static Object valueOf(Invocation call, String flag) {
    return switch (flag) {
      case "endpoints" -> call.flags().texts(flag);
      case "patience" -> call.flags().duration(flag);
      case "prefix" -> call.truth(flag);
      case "limit" -> call.number(flag);
      default -> call.text(flag);
    };
  }
}
