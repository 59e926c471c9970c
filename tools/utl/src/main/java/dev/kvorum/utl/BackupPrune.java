package dev.kvorum.utl;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Disk;
import dev.kvorum.env.GoDuration;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `backup prune`: shows the [PrunePlan], and carries it out with `--yes`.
final class BackupPrune {
  /// A running cluster writes at least once in `--backup-interval`, which is at most an hour.
  private static final Duration AGE_MIN = Duration.ofHours(2);

  private final Disk disk;
  private final Invocation call;
  private final Map<String, Catalog> catalogs = new TreeMap<>();

  private BackupPrune(Disk disk, Invocation call, List<Catalog> all) {
    this.disk = disk;
    this.call = call;
    all.forEach(catalog -> catalogs.put(catalog.history().name(), catalog));
  }

  static void run(Disk disk, Invocation call) throws IOException, ToolException {
    Format format = call.flags().isGiven("write-out") ? Format.of(call) : Format.TABLE;
    PrunePlan plan = planOf(call);
    try (BackupSource source = BackupSource.open(disk, call.words().getFirst(), call.text("key-file"))) {
      BackupPrune prune = new BackupPrune(disk, call, source.catalogs(""));
      List<PrunePlan.Step> steps = prune.decide(plan);
      format.writeRows(steps.stream().map(prune::row).toList(), call);
      call.out().flush();
      prune.carryOut(steps.stream().filter(PrunePlan.Step::deletes).toList(), plan);
    }
  }

  private static PrunePlan planOf(Invocation call) throws ToolException {
    Duration age = call.flags().duration("older-than");
    if (age.compareTo(AGE_MIN) < 0) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS,
          "--older-than is " + GoDuration.format(age.toNanos())
              + ", but must be at least 2h, because a running cluster can be silent for an hour");
    }
    // An unset variable in a script must not widen the deletion to all histories.
    if (call.text("history").isEmpty() && (call.truth("force") || call.flags().isGiven("history"))) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "--history and --force need the name of a history");
    }
    return new PrunePlan(System.currentTimeMillis() - age.toMillis(), call.text("history"), call.truth("force"));
  }

  /// Restores each replacement that the plan relies on, and plans again without those that fail.
  private List<PrunePlan.Step> decide(PrunePlan plan) throws IOException {
    if (!plan.named().isEmpty() && !catalogs.containsKey(plan.named())) {
      throw new IOException("--history needs one of these full names: " + String.join(", ", catalogs.keySet()));
    }
    List<PrunePlan.Summary> histories = catalogs.values().stream().map(BackupPrune::summaryOf).toList();
    Set<String> checked = new TreeSet<>();
    Set<String> unusable = new TreeSet<>();
    while (true) {
      List<PrunePlan.Step> steps = plan.decide(histories, unusable);
      Optional<String> unchecked =
          steps.stream()
              .flatMap(step -> Stream.ofNullable(step.replacement()))
              .map(PrunePlan.Summary::name)
              .filter(name -> !checked.contains(name))
              .findFirst();
      if (unchecked.isEmpty()) {
        return steps;
      }
      checked.add(unchecked.get());
      if (!isUsable(catalogOf(unchecked.get()))) {
        unusable.add(unchecked.get());
      }
    }
  }

  private static PrunePlan.Summary summaryOf(Catalog catalog) {
    long lastMillis = catalog.objects().keySet().stream().mapToLong(name -> name.end().timeMillis()).max().orElse(0);
    History history = catalog.history();
    return new PrunePlan.Summary(
        history.name(), history.clusterId(), catalog.objects().lastKey().end().revision(), lastMillis);
  }

  private boolean isUsable(Catalog catalog) throws IOException {
    String problem;
    try (TemporaryDirectory temporary = TemporaryDirectory.in(disk, call.text("temp-dir"), call.terminal())) {
      problem = problemOf(catalog, temporary.path().resolve("db"));
    }
    if (problem != null) {
      call.err().line(catalog.history().name() + " replaces no other history: " + problem);
    }
    return problem == null;
  }

  /// @return null if the cluster began with keys, and its latest moment has been restored and has keys
  private @Nullable String problemOf(Catalog catalog, Path db) {
    try {
      if (beganEmpty(catalog)) {
        return "its cluster began empty, not with a restore";
      }
      return hasKeys(catalog, db) ? null : "it has no keys";
    } catch (IOException e) {
      return Etcdutl.textOf(e);
    }
  }

  private static boolean beganEmpty(Catalog catalog) throws IOException {
    return !catalog.log().isEmpty()
        && catalog.history().readHeader(catalog.log().getLast()).getLineage().getBeganEmpty();
  }

  private boolean hasKeys(Catalog catalog, Path db) throws IOException {
    try (ReplayProgress progress = new ReplayProgress(disk, db, call.terminal());
        Replay replay = Replay.to(new Moment.Latest(), catalog, progress.workspace());
        KvView view = replay.machine().view()) {
      return view.count(KeyRange.all(), view.currentRevision()) > 0;
    }
  }

  private List<Format.Item> row(PrunePlan.Step step) {
    String name = step.history().name();
    String time = Instant.ofEpochMilli(step.history().lastMillis()).toString();
    long bytes = catalogOf(name).objects().values().stream().mapToLong(Long::longValue).sum();
    String action = step.deletes() ? "delete" : "keep";
    return List.of(
        new Format.Item("history", "History", "history", name, name),
        new Format.Item("to revision", "To revision", "toRevision", step.history().revision()),
        new Format.Item("to time", "To time", "toTime", time, time),
        new Format.Item("size", "Size", "size", ByteSize.text(bytes), bytes),
        new Format.Item("action", "Action", "action", action, action),
        new Format.Item("why", "Why", "why", step.why(), step.why()));
  }

  private void carryOut(List<PrunePlan.Step> deletions, PrunePlan plan) throws IOException {
    if (deletions.isEmpty() && !plan.named().isEmpty()) {
      throw new IOException(plan.named() + " must stay");
    }
    if (deletions.isEmpty() || !call.truth("yes")) {
      call.err().line(deletions.isEmpty() ? "There is nothing to delete." : "Nothing was deleted. Add --yes to do it.");
      return;
    }
    for (PrunePlan.Step step : deletions) {
      delete(catalogOf(step.history().name()));
      call.err().line("Deleted " + step.history().name()).flush();
    }
  }

  /// The snapshots go first, so that a half-deleted history restores no old state as its latest one. The newest
  /// segments go last, so that a second attempt comes to the same decision.
  private static void delete(Catalog planned) throws IOException {
    History history = planned.history();
    if (!Catalog.read(history).objects().equals(planned.objects())) {
      throw new IOException(history.name() + " has changed since it was listed; a cluster may be writing to it");
    }
    Map<String, List<ObjectName>> log =
        planned.objects().keySet().stream()
            .collect(Collectors.groupingBy(ObjectName::directory, TreeMap::new, Collectors.toList()));
    List<ObjectName> snapshots = Objects.requireNonNullElse(log.remove(ObjectName.SNAPSHOT_DIRECTORY), List.of());
    delete(history, ObjectName.SNAPSHOT_DIRECTORY, snapshots);
    for (Map.Entry<String, List<ObjectName>> directory : log.entrySet()) {
      delete(history, directory.getKey(), directory.getValue());
    }
    if (!Catalog.read(history).objects().isEmpty()) {
      throw new IOException(history.name() + " still has objects after its deletion");
    }
  }

  private static void delete(History history, String directory, List<ObjectName> objects) throws IOException {
    try {
      history.discardUploads(directory);
    } catch (IOException e) {
      // the right to list uploads is optional
    }
    history.delete(objects);
  }

  private Catalog catalogOf(String name) {
    return Objects.requireNonNull(catalogs.get(name));
  }
}
