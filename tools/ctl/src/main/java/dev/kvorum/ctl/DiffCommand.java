package dev.kvorum.ctl;

import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import java.io.IOException;

/// `diff`.
final class DiffCommand {
  private DiffCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    HistoryPoint from = HistoryPoint.required(call, "from");
    HistoryPoint to = HistoryPoint.of(call, "to");
    KeyHistory.open(
        call,
        KeyHistory.range(call),
        to == null,
        (history, display) ->
            show(history, history.revisionAt(from), to == null ? 0 : history.revisionAt(to), display));
  }

  private static void show(KeyHistory history, long from, long to, UndoDisplay display)
      throws ToolException, IOException, InterruptedException {
    KeyCursor left = history.keysAt(from);
    KeyCursor right = to == 0 ? history.currentKeys() : history.keysAt(to);
    for (Bytes key = KeyCursor.lowestKey(left, right); key != null; key = KeyCursor.lowestKey(left, right)) {
      KeyValue before = left.take(key);
      KeyValue after = right.take(key);
      if (to == 0) {
        history.checkSameCluster(from, before, after);
      }
      if (!KeyValues.haveSameContent(before, after)) {
        display.difference(before, after);
      }
    }
  }
}
