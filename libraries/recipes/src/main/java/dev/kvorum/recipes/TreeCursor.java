package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Walks a [KeyTree] in key order.
final class TreeCursor implements Iterator<KeyValue> {
  /// The subtrees that are left, with the lowest keys first.
  private final Deque<KeyTree> pending = new ArrayDeque<>();

  TreeCursor(@Nullable KeyTree tree) {
    push(tree);
  }

  /// The events that turn `from` into `to`, in key order. Subtrees that both trees share are skipped.
  ///
  /// @param revision for the deletions
  static List<Event> differences(@Nullable KeyTree from, @Nullable KeyTree to, long revision) {
    List<Event> events = new ArrayList<>();
    TreeCursor before = new TreeCursor(from);
    TreeCursor after = new TreeCursor(to);
    while (before.hasNext() || after.hasNext()) {
      KeyTree old = before.pending.peek();
      KeyTree now = after.pending.peek();
      if (old == now) {
        before.pending.pop();
        after.pending.pop();
      } else if (KeyTree.size(old) > 1 || KeyTree.size(now) > 1) {
        (KeyTree.size(old) > KeyTree.size(now) ? before : after).splitFirst();
      } else {
        int order = old == null ? 1 : now == null ? -1 : old.entry.key().compareTo(now.entry.key());
        KeyValue previous = order <= 0 ? before.next() : null;
        KeyValue present = order >= 0 ? after.next() : null;
        if (present != null && !present.equals(previous)) {
          events.add(new Event(Event.Kind.PUT, present, previous));
        } else if (present == null && previous != null) {
          KeyValue deleted = new KeyValue(previous.key(), Bytes.EMPTY, 0, revision, 0, 0);
          events.add(new Event(Event.Kind.DELETE, deleted, previous));
        }
      }
    }
    return Collections.unmodifiableList(events);
  }

  @Override
  public boolean hasNext() {
    return !pending.isEmpty();
  }

  @Override
  public KeyValue next() {
    while (KeyTree.size(pending.peek()) > 1) {
      splitFirst();
    }
    return pending.pop().entry;
  }

  private void splitFirst() {
    KeyTree first = pending.pop();
    push(first.right);
    push(new KeyTree(null, first.entry, null));
    push(first.left);
  }

  private void push(@Nullable KeyTree tree) {
    if (tree != null) {
      pending.push(tree);
    }
  }
}
