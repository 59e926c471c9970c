package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.util.List;

/// `downgrade`: prepares a cluster for members of the version before.
final class DowngradeCommands {
  private DowngradeCommands() {}

  static void validate(Invocation call) throws ToolException, IOException, InterruptedException {
    ask(call, Pb.DowngradeRequest.DowngradeAction.VALIDATE, target(call), "validate");
  }

  static void enable(Invocation call) throws ToolException, IOException, InterruptedException {
    ask(call, Pb.DowngradeRequest.DowngradeAction.ENABLE, target(call), "enable");
  }

  static void cancel(Invocation call) throws ToolException, IOException, InterruptedException {
    ask(call, Pb.DowngradeRequest.DowngradeAction.CANCEL, "", "cancel");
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
    request.number(Pb.DowngradeRequest.ACTION, action);
    request.bytes(Pb.DowngradeRequest.VERSION, NativeText.encode(version));
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.ask("Maintenance/Downgrade", request);
      Display display = cluster.display();
      if (display.format() == Display.Format.SIMPLE) {
        display.out()
            .line("Downgrade " + name + " success, cluster version " + answer.text(Pb.DowngradeResponse.VERSION));
      } else {
        display.whole(Shape.DOWNGRADE, answer);
      }
    }
  }
}
