package dev.kvorum.ctl;

import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// `history`.
final class HistoryCommand {
  private final UndoDisplay display;
  private final boolean isSummary;
  /// The first change of the revision that is being counted.
  private HistoryEntry.@Nullable Change first;
  private long puts;
  private long deletions;

  private HistoryCommand(UndoDisplay display, boolean isSummary) {
    this.display = display;
    this.isSummary = isSummary;
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    long from = UndoCommands.revision(call, "from");
    long to = UndoCommands.revision(call, "to");
    if (to != 0 && to < from) {
      throw new ArgumentsException("--to must not be before --from");
    }
    KeyHistory.open(
        call,
        false,
        (history, display) -> {
          history.requireReached(Math.max(from, to));
          HistoryCommand command = new HistoryCommand(display, call.truth("summary"));
          history.changes(from, to == 0 ? history.lastRevision() : to, command::show);
          command.finishRevision();
        });
  }

  private boolean show(HistoryEntry entry) {
    switch (entry) {
      case HistoryEntry.Change change when isSummary -> count(change);
      case HistoryEntry.Change change -> display.change(change);
      case HistoryEntry.Gap gap -> {
        finishRevision();
        display.gap(gap);
      }
    }
    return true;
  }

  private void count(HistoryEntry.Change change) {
    if (first == null || first.revision() != change.revision()) {
      finishRevision();
      first = change;
    }
    if (change.isDeletion()) {
      deletions++;
    } else {
      puts++;
    }
  }

  private void finishRevision() {
    if (first != null) {
      display.revision(first, puts, deletions);
    }
    first = null;
    puts = 0;
    deletions = 0;
  }
}
