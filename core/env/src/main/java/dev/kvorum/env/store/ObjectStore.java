package dev.kvorum.env.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/// Immutable objects with names such as `a/b/c`. The name of a directory ends with `/`, or is empty for the root.
///
/// Thread-safe. Every method can block for long. A listing must show all objects whose [#put] has returned.
public interface ObjectStore extends AutoCloseable {
  /// @param name relative to the listed directory
  /// @param sizeBytes 0 for a directory
  record Item(String name, long sizeBytes) {}

  /// Produces the bytes of an object, once.
  @FunctionalInterface
  interface Content {
    /// Does not close `out`.
    void writeTo(OutputStream out) throws IOException;
  }

  /// The objects and directories directly in `directory`, ordered by name. Empty if it does not exist.
  List<Item> list(String directory) throws IOException;

  /// @throws java.nio.file.NoSuchFileException if there is no such object
  InputStream open(String name) throws IOException;

  /// Stores a new object durably. After a failure, the object is either absent or complete.
  ///
  /// @param sizeHintBytes the object is at most 1 % and a kilobyte larger
  void put(String name, long sizeHintBytes, Content content) throws IOException;

  /// An absent object is no error.
  void delete(List<String> names) throws IOException;

  /// Removes what unfinished calls of [#put] have left in `directory`. Calls that still run may then fail.
  void discardUploads(String directory) throws IOException;

  /// Call it before an empty listing is taken for an empty store.
  ///
  /// @throws IOException if the store may be somewhere else, for example on a volume that is not mounted
  default void requirePresent() throws IOException {}

  /// Does not wait for running calls.
  @Override
  default void close() {}
}
