package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.RequestException;
import java.io.IOException;

/// `revert`: shows a plan, asks, and then writes exactly that plan.
final class RevertCommand {
  private RevertCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    RevertOptions options = RevertOptions.of(call);
    KeyHistory.open(
        call, KeyHistory.range(call), true, (history, display) -> revert(call, options, history, display));
  }

  private static void revert(Invocation call, RevertOptions options, KeyHistory history, UndoDisplay display)
      throws ToolException, IOException, InterruptedException {
    try (RevertPlan plan = new RevertPlan(UndoCommands.temporaryDirectory(call.terminal()))) {
      RevertPlanner planner = new RevertPlanner(history, options, display, plan);
      planner.plan();
      call.out().flush();
      planner.summarize(call.err());
      long skipped = planner.skipped();
      if (!call.truth("dry-run")) {
        if (plan.size() > 0 && !call.truth("yes")) {
          confirm(call, plan.size());
        }
        RevertWriter writer = new RevertWriter(history.keys(), display);
        write(call, plan, writer);
        skipped += writer.skipped();
        display.result(writer.reverted(), skipped);
      }
      if (skipped > 0) {
        String verb = call.truth("dry-run") ? "would skip " : "skipped ";
        throw new ToolException(ExitStatus.ERROR, verb + UndoDisplay.keyCount(skipped));
      }
    }
  }

  private static void confirm(Invocation call, long keys) throws ToolException, IOException {
    call.err().text("Revert " + UndoDisplay.keyCount(keys) + "? [y/N] ").flush();
    String answer = call.terminal().in().lineOrRest().strip();
    if (!answer.equalsIgnoreCase("y") && !answer.equalsIgnoreCase("yes")) {
      throw new ToolException(ExitStatus.ERROR, "not confirmed, so nothing was changed; answer y, or give --yes");
    }
  }

  private static void write(Invocation call, RevertPlan plan, RevertWriter writer) throws ToolException, IOException {
    String total = " of " + UndoDisplay.keyCount(plan.size());
    try (Progress _ = Progress.show(call.terminal(), () -> "reverted " + writer.reverted() + total)) {
      writer.write(plan);
    } catch (RequestException e) {
      call.out().flush();
      call.err().line("Stopped after " + writer.reverted() + total + ". The same command reverts the rest.");
      throw Recipe.failure(e);
    }
  }
}
