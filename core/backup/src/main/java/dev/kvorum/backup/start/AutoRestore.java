package dev.kvorum.backup.start;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.backup.start.RestoreRules.Decision;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Disk;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.bootstrap.RestoreSource.Offer;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Offers the latest state of a cluster's backup to its empty members, by the [RestoreRules]. Every failure becomes a
/// reason to wait. Owned by the thread that starts the member.
public final class AutoRestore implements RestoreSource {
  private static final Logger LOG = LoggerFactory.getLogger(AutoRestore.class);
  private static final int LOOKS_PER_IDLE_TIME = 12;

  private final Disk disk;
  private final Clock clock;
  private final BackupTarget target;
  private final Executor threads;
  private final StoreWatch watch;
  private final ReservedRevisions reserved;
  private Offer.@Nullable Wait lastWait;
  private long pausedUntilNanos;
  private @Nullable Written written;

  /// What the database file holds.
  private record Written(long endId, Position position) {}

  /// @param threads see [Workspace]
  public AutoRestore(World world, MemberConfig config, BackupTarget target, Executor threads) {
    this.disk = world.disk();
    this.clock = world.clock();
    this.target = target;
    this.threads = threads;
    this.watch = new StoreWatch(target, config, clock);
    this.reserved = new ReservedRevisions(target.store());
  }

  @Override
  public Offer prepare(Path database) {
    if (lastWait != null && clock.nanos() - pausedUntilNanos < 0) {
      return lastWait;
    }
    long lookNanos = target.options().idleNanos() / LOOKS_PER_IDLE_TIME;
    Map<StoredHistory, History> histories;
    RestoreRules rules;
    try {
      histories = watch.read();
      rules = new RestoreRules(List.copyOf(histories.keySet()), reserved.read());
    } catch (IOException | RuntimeException e) {
      return pause(lookNanos, "cannot read the backup: " + reason(e), "the members try again. Check the store");
    }
    return switch (rules.decide()) {
      case Decision.Nothing() -> new Offer.Nothing();
      case Decision.Wait(String why, String next) -> pause(lookNanos, why, next);
      case Decision.Restore(StoredHistory chosen, long revision) ->
          restore(Objects.requireNonNull(histories.get(chosen)), chosen.endId(), revision, database);
    };
  }

  private Offer restore(History history, long endId, long revision, Path database) {
    try {
      if (written == null || written.endId() != endId || !disk.exists(database)) {
        written = null;
        written = new Written(endId, replay(history, database));
        return new Offer.Written();
      }
      reserved.add(revision, history.name());
      Offer ready = new Offer.Ready(history.name() + ", up to " + written.position(), revision);
      written = null;
      return ready;
    } catch (IOException | RuntimeException e) {
      return pause(
          target.options().idleNanos(),
          "cannot restore the backup " + history.name() + ": " + reason(e),
          "the members try again. Check the key file, the store and the disk, or restore an earlier moment with"
              + " `etcdutl backup restore`");
    }
  }

  private Position replay(History history, Path database) throws IOException {
    LOG.atInfo().addKeyValue("history", history.name()).log("reading the backup for a restore");
    Workspace workspace = new Workspace(disk, database, threads, Workspace.Listener.NONE);
    try (Replay replay = Replay.to(new Moment.Latest(), Catalog.read(history), workspace)) {
      return replay.position();
    }
  }

  private Offer pause(long nanos, String why, String next) {
    lastWait = new Offer.Wait(why, next);
    pausedUntilNanos = clock.nanos() + nanos;
    return lastWait;
  }

  private static String reason(Exception failure) {
    return failure instanceof IOException io ? FailureReason.sentence(io) : failure.toString();
  }
}
