package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Host;
import dev.kvorum.rig.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A store for backups, and the faults that a trial injects into it.
interface FaultyStore extends AutoCloseable {
  String url();

  /// Where the programs run that use the store. It gives them the credentials.
  Host host();

  /// Null if the backup is not encrypted.
  @Nullable Path keyFile();

  /// The names of all objects, each with a text that changes with the object.
  SortedMap<String, String> objects() throws IOException;

  void download(String name, Path file) throws IOException;

  void setAvailable(boolean isAvailable);

  /// Stops the progress of uploads: S3 no longer answers, and a directory fails.
  ///
  /// @return what ends the fault
  Runnable stall();

  /// Kills the leader when the store has a part of a snapshot from it.
  ///
  /// @return the killed member
  Node killDuringUpload(Cluster cluster);

  @Override
  void close();
}
