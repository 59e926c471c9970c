package dev.kvorum.backup.start;

import dev.kvorum.env.store.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/// The objects `restores/<revision>`. Each is stored before a restored cluster serves at that revision, because that
/// cluster can be lost before its own backup reaches the store.
record ReservedRevisions(ObjectStore store) {
  private static final String DIRECTORY = "restores/";

  Set<Long> read() throws IOException {
    return store.list(DIRECTORY).stream()
        .map(ObjectStore.Item::name)
        .filter(name -> name.matches("\\d{1,18}"))
        .map(Long::valueOf)
        .collect(Collectors.toSet());
  }

  /// @param source the name of the restored history, for operators
  void add(long revision, String source) throws IOException {
    byte[] text = (source + "\n").getBytes(StandardCharsets.UTF_8);
    store.put(DIRECTORY + revision, text.length, out -> out.write(text));
  }
}
