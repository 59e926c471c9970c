package dev.kvorum.utl;

import dev.kvorum.env.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Moves the files of a draft directory to their target directory.
///
/// The draft of a missing target is its sibling, and is renamed as a whole. An existing target may be a mount point,
/// which cannot be renamed over. Its draft is inside of it, and the files are moved one by one.
final class DraftMove {
  private static final String SUFFIX = ".restoring";

  private final Disk disk;
  private final Path target;
  private final Path draft;
  private final boolean targetExists;
  private final List<Path> moved = new ArrayList<>();

  DraftMove(Disk disk, Path target) {
    this.disk = disk;
    this.target = target;
    this.targetExists = disk.exists(target);
    this.draft = targetExists ? target.resolve(SUFFIX) : target.resolveSibling(target.getFileName() + SUFFIX);
  }

  Path target() {
    return target;
  }

  Path draft() {
    return draft;
  }

  /// The files have their final names, durably, on return.
  void run() throws IOException {
    if (!targetExists) {
      disk.syncDirectory(draft);
      move(draft, target);
      return;
    }
    for (String name : disk.list(draft)) { // in byte order, so `db` is last
      move(draft.resolve(name), target.resolve(name));
    }
    disk.delete(draft);
  }

  private void move(Path from, Path to) throws IOException {
    disk.rename(from, to);
    moved.add(to);
    disk.syncNames(to);
  }

  /// Deletes the draft and all that was moved out of it.
  void undo() throws IOException {
    for (Path path : moved.reversed()) {
      disk.deleteTree(path);
    }
    disk.deleteTree(draft);
  }
}
