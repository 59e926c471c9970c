package dev.kvorum.sim.cluster;

import dev.kvorum.sim.world.LatentDisk;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// A crash of one process at a chosen place in what it does with its files, where it leaves what a crash at any moment
/// hardly ever does.
final class Strike implements LatentDisk.Witness {
  /// The first page behind those of the database's two meta pages begins here.
  private static final long META_END_BYTES = 2 * 4096;

  /// What has just been done there, one thing after another.
  enum Place {
    ANYTHING(deed -> true),
    /// A segment of the log has its name, which is not durable yet.
    SEGMENT_NAMED(deed -> deed.isRenameIn("/wal/")),
    /// A `.snap` file has its name, or a database has.
    SNAPSHOT_NAMED(deed -> deed.isRenameIn("/snap/")),
    PAGES_WRITTEN(deed -> deed.isWriteOf("/db") && deed.position() >= META_END_BYTES),
    /// The pages are in force, and not durable yet.
    META_WRITTEN(deed -> deed.isWriteOf("/db") && deed.position() < META_END_BYTES),
    /// A part of what the log is to hold next; the rest is about to be written.
    BATCH_BEGUN(deed -> deed.isWriteOf(".wal")),
    /// The leader's database has come, and the log has its mark, and the commit index that makes it count, which is not
    /// durable yet.
    RECEIPT_WRITTEN(
        deed -> deed.isRenameIn("/snap/") && deed.path().toString().endsWith(".snap.db"),
        deed -> deed.isWriteOf(".wal"),
        deed -> deed.isWriteOf(".wal"));

    private final List<Predicate<LatentDisk.Deed>> deeds;

    @SafeVarargs
    Place(Predicate<LatentDisk.Deed>... deeds) {
      this.deeds = List.of(deeds);
    }
  }

  private final Place place;
  private final Runnable blow;
  private final Set<Path> unsynced = new HashSet<>();
  private int behind;
  /// How many of the place's deeds have been done.
  private int done;

  /// @param behind how many operations behind the place; a batch is struck where it is begun
  /// @param blow ends the process
  Strike(Place place, int behind, Runnable blow) {
    this.place = place;
    this.behind = behind;
    this.blow = blow;
  }

  @Override
  public void about(LatentDisk.Deed deed) {
    if (place == Place.BATCH_BEGUN && deed.isWriteOf(".wal") && unsynced.contains(deed.path())) {
      blow.run();
    }
  }

  @Override
  public void did(LatentDisk.Deed deed) {
    if (deed.what().equals("write")) {
      unsynced.add(deed.path());
    } else if (deed.what().equals("sync")) {
      unsynced.remove(deed.path());
    }
    if (done < place.deeds.size() && place.deeds.get(done).test(deed)) {
      done++;
    }
    if (place != Place.BATCH_BEGUN && done == place.deeds.size() && behind-- == 0) {
      blow.run();
    }
  }
}
