package dev.kvorum.ctl;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.util.List;

/// `downgrade`: prepares a cluster for members of the version before.
final class DowngradeCommands {
  private static final int VALIDATE = 0;
  private static final int ENABLE = 1;
  private static final int CANCEL = 2;

  private DowngradeCommands() {}

  static void validate(Invocation call) throws ToolException, IOException, InterruptedException {
    ask(call, VALIDATE, target(call), "validate");
  }

  static void enable(Invocation call) throws ToolException, IOException, InterruptedException {
    ask(call, ENABLE, target(call), "enable");
  }

  static void cancel(Invocation call) throws ToolException, IOException, InterruptedException {
    ask(call, CANCEL, "", "cancel");
  }

  private static String target(Invocation call) throws ToolException {
    List<String> words = call.words();
    if (words.isEmpty()) {
      throw new ArgumentsException("TARGET_VERSION not provided");
    }
    if (words.size() > 1) {
      throw new ArgumentsException("too many arguments");
    }
    if (words.getFirst().isEmpty()) {
      throw new ArgumentsException("target version not provided");
    }
    return words.getFirst();
  }

  private static void ask(Invocation call, int action, String version, String name)
      throws ToolException, IOException, InterruptedException {
    ProtoWriter request = new ProtoWriter(32);
    request.number(1, action);
    request.bytes(2, NativeText.encode(version));
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.ask("Maintenance/Downgrade", request);
      Display display = cluster.display();
      if (display.format() == Display.Format.SIMPLE) {
        display.out().line("Downgrade " + name + " success, cluster version " + answer.text(2));
      } else {
        display.whole(Shape.DOWNGRADE, answer);
      }
    }
  }
}
