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
  /// The changes that are known to lie outside these times are left out.
  private long afterMillis = Long.MIN_VALUE;
  private long untilMillis = Long.MAX_VALUE;
  private boolean hasChanges;

  private HistoryCommand(UndoDisplay display, boolean isSummary) {
    this.display = display;
    this.isSummary = isSummary;
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    HistoryPoint from = HistoryPoint.orSince(call, "from");
    HistoryPoint to = HistoryPoint.of(call, "to");
    if (HistoryPoint.isAbove(from, to, 1)) {
      throw new ArgumentsException("--to must not be before --from");
    }
    // Another argument stays one key, because a script that asks for /app/host must not get /app/hostname.
    String argument = call.words().getFirst();
    boolean isDecided = call.flags().isGiven("prefix");
    boolean isPrefix = isDecided ? call.truth("prefix") : argument.isEmpty() || argument.endsWith("/");
    KeyHistory.open(
        call,
        KeyHistory.range(call, isPrefix),
        false,
        (history, display) -> {
          HistoryCommand command = new HistoryCommand(display, call.truth("summary"));
          command.list(history, from, to);
          if (!command.hasChanges && !isPrefix && !isDecided) {
            call.out().flush();
            call.err().line("This key has no changes. --prefix lists all keys that begin with it.").flush();
          }
        });
  }

  private void list(KeyHistory history, @Nullable HistoryPoint from, @Nullable HistoryPoint to)
      throws ToolException, IOException, InterruptedException {
    long firstRevision =
        switch (from) {
          case null -> 0;
          case HistoryPoint.Revision(long revision) -> history.reached(revision);
          case HistoryPoint.Time time -> {
            afterMillis = history.millisOf(time) - 1;
            yield history.boundsAt(afterMillis).lowest() + 1;
          }
        };
    long lastRevision =
        switch (to) {
          case null -> history.lastRevision();
          case HistoryPoint.Revision(long revision) -> history.reached(revision);
          case HistoryPoint.Time time -> {
            untilMillis = history.millisOf(time);
            yield history.boundsAt(untilMillis).highest();
          }
        };
    if (untilMillis <= afterMillis) {
      throw new ArgumentsException("--to must not be before --from");
    }
    history.changes(firstRevision, lastRevision, this::show);
    finishRevision();
  }

  private boolean isOutside(@Nullable ChangeTime time) {
    return time != null && (time.latestMillis() <= afterMillis || time.earliestMillis() > untilMillis);
  }

  private boolean show(HistoryEntry entry) {
    if (entry instanceof HistoryEntry.Change change) {
      if (isOutside(change.time())) {
        return true;
      }
      hasChanges = true;
    }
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
