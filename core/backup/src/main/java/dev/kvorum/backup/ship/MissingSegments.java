package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Notices that recent segments have vanished from the store. It lists two directories at most, because the shipping
/// waits meanwhile.
final class MissingSegments {
  /// So many are always within two directories.
  private static final int CHECKED_MAX = 1_000;

  private MissingSegments() {}

  /// Follows the links from `tail` back to the entry at `index`.
  ///
  /// @return the segment whose predecessor is missing, or null
  static @Nullable ObjectName findBrokenLink(History history, ObjectName tail, long index) throws IOException {
    Map<Integer, ObjectName> byId = new HashMap<>();
    Set<String> listed = new HashSet<>();
    ObjectName segment = tail;
    for (int i = 0; i < CHECKED_MAX && segment.afterIndex() > index; i++) {
      String directory = ObjectName.logDirectory(segment.sequence() - 1);
      if (listed.add(directory)) {
        history.objectsIn(directory).keySet().forEach(each -> byId.put(each.id(), each));
      }
      ObjectName previous = byId.get(segment.previousId());
      if (previous == null) {
        return segment;
      }
      segment = previous;
    }
    return null;
  }
}
