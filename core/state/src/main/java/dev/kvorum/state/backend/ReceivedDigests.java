package dev.kvorum.state.backend;

import dev.kvorum.bolt.Checksums;
import dev.kvorum.bolt.SnapshotCheck;
import dev.kvorum.env.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The digests of the databases that a member has received, until such a database has checksums of its own (ADR 18).
/// Each is the name of an empty file in `member/received`.
public final class ReceivedDigests {
  private final Disk disk;
  private final Path directory;

  /// @param database a file in `member/snap`
  public ReceivedDigests(Disk disk, Path database) {
    this.disk = disk;
    this.directory = Backend.directoryOf(database).resolveSibling("received");
  }

  /// @param digest see [BackendSnapshot#digest]
  /// @throws CorruptionException unless `copy` has that digest
  public static void verifyAndRecord(Disk disk, Path copy, String digest) throws IOException {
    String identity = SnapshotCheck.verifyCopy(disk, copy, digest, new BackendContent());
    Path directory = new ReceivedDigests(disk, copy).directory;
    Path marker = directory.resolve(identity + digest);
    disk.createDirectories(directory);
    disk.open(marker, Disk.OpenMode.CREATE).close();
    disk.syncNames(marker);
  }

  /// Reports damage to the checksums of a newly opened database if it was received, and has changed since.
  void compare(@Nullable Checksums checksums) throws IOException {
    // The member's own database has checksums, and can reach the identity of one that was received but never used.
    if (checksums == null || checksums.rebuildReason() == null) {
      return;
    }
    List<String> digests =
        names().stream()
            .filter(name -> name.startsWith(checksums.identity()))
            .map(name -> name.substring(checksums.identity().length()))
            .toList();
    if (!digests.isEmpty()) {
      checksums.compareWithSenders(digests);
    }
  }

  /// Forgets the digests of the databases that are older than `opened`.
  public void forgetBefore(Backend opened) throws IOException {
    for (String name : names()) {
      if (name.compareTo(HexFormat.of().toHexDigits(opened.committedIndex())) < 0) {
        disk.delete(directory.resolve(name));
      }
    }
  }

  private List<String> names() throws IOException {
    return disk.isDirectory(directory) ? disk.list(directory) : List.of();
  }
}
