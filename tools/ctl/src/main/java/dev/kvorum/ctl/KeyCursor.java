package dev.kvorum.ctl;

import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The keys of a range at one revision, in key order. Several cursors are merged without holding their keys in memory.
final class KeyCursor {
  private final Source source;
  private @Nullable KeyValue head;

  /// Where the keys come from.
  interface Source {
    /// @return null after the last key
    @Nullable KeyValue next() throws ToolException, IOException, InterruptedException;
  }

  /// Waits for the first key.
  KeyCursor(Source source) throws ToolException, IOException, InterruptedException {
    this.source = source;
    this.head = source.next();
  }

  /// @return null if all cursors are at their end
  static @Nullable Bytes lowestKey(KeyCursor... cursors) {
    Bytes lowest = null;
    for (KeyCursor cursor : cursors) {
      KeyValue head = cursor.head;
      if (head != null && (lowest == null || head.key().compareTo(lowest) < 0)) {
        lowest = head.key();
      }
    }
    return lowest;
  }

  /// @param key the result of [#lowestKey]
  /// @return null if the key is absent at this revision
  @Nullable KeyValue take(Bytes key) throws ToolException, IOException, InterruptedException {
    KeyValue taken = head;
    if (taken == null || !taken.key().equals(key)) {
      return null;
    }
    head = source.next();
    return taken;
  }
}
