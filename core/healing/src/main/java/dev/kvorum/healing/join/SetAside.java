package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Disk;
import dev.kvorum.env.World;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The directory `<data-dir>/set-aside`. Each entry is a data directory that this member has given up. Nothing here
/// deletes one. A WAL with a directory of its own goes to `<wal-dir>/set-aside`, which is on the same file system.
public final class SetAside {
  public static final String NAME = "set-aside";

  /// Ends the name of an entry that an operator's command has caused. Such an entry is no sign of a bad disk.
  private static final String PLANNED = "-planned";
  private static final Pattern ENTRY = Pattern.compile("\\d{1,9}-\\d{8}T\\d{6}Z(" + PLANNED + ")?");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmssX", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Disk disk;
  private final Clock clock;
  private final MemberConfig config;
  private final Path root;
  private final long startNanos;

  public SetAside(World world, MemberConfig config) {
    this.disk = world.disk();
    this.clock = world.clock();
    this.config = config;
    this.root = config.dataDir().resolve(NAME);
    this.startNanos = clock.nanos();
  }

  public int count() throws IOException {
    return completeEntries().size();
  }

  /// Why no data may be set aside now, or null.
  public @Nullable Obstacle obstacle() throws IOException {
    List<String> entries = completeEntries().stream().filter(entry -> !entry.endsWith(PLANNED)).toList();
    if (entries.size() >= config.healing().setAsideMax()) {
      return Obstacles.setAsideLimit(root, entries.size());
    }
    if (entries.isEmpty()) {
      return null;
    }
    long backoffNanos = (long) Math.scalb((double) config.healing().backoffNanos(), entries.size() - 1);
    // the wall clock may have been set back
    long waitedNanos = Math.max(ageNanos(entries.getLast()), clock.nanos() - startNanos);
    return waitedNanos < backoffNanos ? Obstacles.backoff(backoffNanos) : null;
  }

  private long ageNanos(String entry) {
    try {
      Instant time = TIME.parse(entry.substring(entry.indexOf('-') + 1), Instant::from);
      return TimeUnit.MILLISECONDS.toNanos(clock.wallMillis() - time.toEpochMilli());
    } catch (DateTimeParseException renamed) {
      return 0;
    }
  }

  /// The space for a new database, beside the old data and a new WAL with its spare segment.
  public long freeBytes() {
    return Math.max(0, diskFreeBytes() - walBytes(config));
  }

  /// The space of the data directory, or that of the WAL directory if a new WAL does not fit there.
  public long diskFreeBytes() {
    long besideWal = disk.isDirectory(config.walDir()) ? disk.freeBytes(config.walDir()) : Long.MAX_VALUE;
    return besideWal < walBytes(config) ? besideWal : disk.freeBytes(config.dataDir());
  }

  public static long walBytes(MemberConfig config) {
    return 2 * config.log().wal().segmentBytes();
  }

  /// Moves the data. The member directory goes last, so that its marker makes the next start finish the move.
  ///
  /// @return where the data is now
  public Path move() throws IOException {
    return move("");
  }

  /// Like [#move()], on an operator's command. The entry does not count towards the limit.
  public Path movePlanned() throws IOException {
    return move(PLANNED);
  }

  private Path move(String suffix) throws IOException {
    if (!disk.exists(config.memberDir()) && count() > 0) {
      Path moved = root.resolve(completeEntries().getLast()); // only the sync of the last attempt has failed
      disk.syncDirectory(moved);
      disk.syncDirectory(config.dataDir());
      return moved;
    }
    String entry = nextEntry(suffix);
    Path target = root.resolve(entry);
    disk.createDirectories(target);
    disk.syncNames(target);
    Path walDir = config.walDir();
    boolean isWalInside = walDir.toAbsolutePath().startsWith(config.memberDir().toAbsolutePath());
    if (!isWalInside && Wal.exists(disk, walDir)) {
      Path walTarget = walDir.resolve(NAME).resolve(entry);
      disk.createDirectories(walTarget);
      disk.syncNames(walTarget);
      for (String name : disk.list(walDir)) {
        if (name.endsWith(".wal") || name.contains(".wal.")) {
          moveInto(walTarget, walDir, name);
        }
      }
    }
    moveInto(target, config.dataDir(), "member");
    return target;
  }

  private void moveInto(Path target, Path source, String name) throws IOException {
    disk.rename(source.resolve(name), target.resolve(name));
    disk.syncDirectory(target);
    disk.syncDirectory(source);
  }

  private String nextEntry(String suffix) throws IOException {
    List<String> entries = entries();
    if (!entries.isEmpty() && !isComplete(entries.getLast())) {
      return entries.getLast();
    }
    int number = entries.isEmpty() ? 1 : numberOf(entries.getLast()) + 1;
    return number + "-" + TIME.format(Instant.ofEpochMilli(clock.wallMillis())) + suffix;
  }

  private List<String> completeEntries() throws IOException {
    return entries().stream().filter(this::isComplete).toList();
  }

  private boolean isComplete(String entry) {
    return disk.exists(root.resolve(entry).resolve("member"));
  }

  /// Oldest first.
  private List<String> entries() throws IOException {
    List<String> names = disk.isDirectory(root) ? disk.list(root) : List.of();
    return names.stream().filter(ENTRY.asMatchPredicate()).sorted(Comparator.comparingInt(SetAside::numberOf)).toList();
  }

  private static int numberOf(String entry) {
    return Integer.parseInt(entry.substring(0, entry.indexOf('-')));
  }
}
