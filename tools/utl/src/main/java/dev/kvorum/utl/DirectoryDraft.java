package dev.kvorum.utl;

import dev.kvorum.cli.GoText;
import dev.kvorum.env.Disk;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The files of a new member while they are being written. They are in draft directories, so that a server never starts
/// on a part of them. [#finish] moves them into place. Closing before that leaves nothing behind.
///
/// The data directory, `member` and the WAL directory may each be the root of a volume. Each draft is therefore on the
/// volume of its target.
final class DirectoryDraft implements AutoCloseable {
  /// `mkfs` creates it in the root of an ext4 volume. Usually only root can read it.
  private static final String LOST_AND_FOUND = "lost+found";

  private final Disk disk;
  private final Path walDir;
  private final Path snapDraft;
  private final Path walDraft;
  /// The WAL moves first, because every server refuses a restored WAL without its database.
  private final List<DraftMove> moves;
  private final List<Path> created = new ArrayList<>();
  private boolean finished;

  private DirectoryDraft(Disk disk, Path dataDir, Path walDir) {
    this.disk = disk;
    this.walDir = walDir;
    Path member = dataDir.resolve("member");
    boolean memberExists = disk.exists(member);
    DraftMove state = new DraftMove(disk, memberExists ? member.resolve("snap") : member);
    this.snapDraft = memberExists ? state.draft() : state.draft().resolve("snap");
    if (!memberExists && isWithin(walDir, member)) {
      this.walDraft = state.draft().resolve(member.relativize(walDir));
      this.moves = List.of(state);
    } else {
      DraftMove wal = new DraftMove(disk, walDir);
      this.walDraft = wal.draft();
      this.moves = List.of(wal, state);
    }
  }

  private static boolean isWithin(Path path, Path directory) {
    return path.isAbsolute() == directory.isAbsolute() && path.startsWith(directory);
  }

  /// Each directory must be absent or unused. An unused directory may hold `lost+found`, the drafts of a restore that
  /// was killed, and the unused volumes of `member` and of the WAL.
  ///
  /// @throws IOException when a directory holds anything else
  static DirectoryDraft begin(Disk disk, Path dataDir, Path walDir) throws IOException {
    DirectoryDraft draft = new DirectoryDraft(disk, dataDir, walDir);
    if (disk.exists(dataDir) && !draft.isUnused(dataDir)) {
      throw new IOException("data-dir " + quote(dataDir) + " not empty or could not be read");
    }
    if (disk.exists(walDir) && !draft.isUnused(walDir)) {
      throw new IOException("wal-dir " + quote(walDir) + " exists");
    }
    return draft;
  }

  private boolean isUnused(Path directory) {
    try {
      for (String name : disk.list(directory)) {
        if (!mayExist(directory.resolve(name))) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private boolean mayExist(Path entry) throws IOException {
    if (!disk.isDirectory(entry)) {
      return false;
    }
    if (entry.endsWith(LOST_AND_FOUND) || moves.stream().anyMatch(move -> move.draft().equals(entry))) {
      return true;
    }
    if (entry.equals(walDir)) {
      return isUnused(entry);
    }
    boolean leadsToTarget = moves.stream().anyMatch(move -> isWithin(move.target(), entry));
    return leadsToTarget && !disk.list(entry).isEmpty() && isUnused(entry);
  }

  private static String quote(Path path) {
    return GoText.quote(NativeText.text(path));
  }

  /// Creates the draft directories.
  void create() throws IOException {
    for (DraftMove move : moves) {
      disk.deleteTree(move.draft());
      noteMissing(move.draft());
      disk.createDirectories(move.draft());
    }
    disk.createDirectories(snapDraft);
    disk.createDirectories(walDraft);
  }

  private void noteMissing(Path path) {
    int at = created.size();
    for (Path above = path.getParent(); above != null && !disk.exists(above); above = above.getParent()) {
      created.add(at, above);
    }
  }

  /// Where the database and the snapshot's file are written.
  Path snapDir() {
    return snapDraft;
  }

  /// Where the log is written.
  Path walDir() {
    return walDraft;
  }

  /// Moves all files into place, durably.
  void finish() throws IOException {
    for (DraftMove move : moves) {
      move.run();
    }
    finished = true;
  }

  @Override
  public void close() throws IOException {
    if (finished) {
      return;
    }
    for (DraftMove move : moves.reversed()) {
      move.undo();
    }
    for (Path directory : created.reversed()) {
      try {
        disk.delete(directory);
      } catch (DirectoryNotEmptyException notOursAlone) {
        // another process has added files meanwhile
      }
    }
  }
}
