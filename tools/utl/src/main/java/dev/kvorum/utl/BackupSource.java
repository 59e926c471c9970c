package dev.kvorum.utl;

import dev.kvorum.api.tls.SecretFiles;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.HistoryEnd;
import dev.kvorum.backup.restore.HistoryOrigin;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.RestorePlan;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.env.store.StoreUrl;
import java.io.IOException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The backups at one URL, as a tool opens them.
record BackupSource(StoreUrl url, ObjectStore store, BackupKeys keys) implements AutoCloseable {
  /// @param keyFile empty for none
  static BackupSource open(Disk disk, String url, String keyFile) throws IOException, ToolException {
    try {
      StoreUrl parsed = StoreUrl.parse(url);
      BackupKeys keys =
          keyFile.isEmpty() ? BackupKeys.NONE : BackupKeys.read(Database.path(keyFile), SecretFiles::open);
      return new BackupSource(parsed, parsed.open(disk), keys);
    } catch (ParseException e) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, String.valueOf(e.getMessage()));
    }
  }

  /// The histories that hold objects. There is at least one.
  ///
  /// @param choice a history's name or a cluster ID in hexadecimal; empty for all
  List<Catalog> catalogs(String choice) throws IOException {
    List<History> all = History.all(store, keys);
    List<Catalog> chosen = new ArrayList<>();
    for (History history : all) {
      if (choice.isEmpty() || isNamed(history, choice)) {
        chosen.add(Catalog.read(history));
      }
    }
    chosen.removeIf(catalog -> catalog.objects().isEmpty());
    if (chosen.isEmpty() && !choice.isEmpty() && !all.isEmpty()) {
      throw new IOException(
          url + " holds no backup " + GoText.quote(choice) + ", but " + all.stream().map(History::name).toList());
    }
    if (chosen.isEmpty()) {
      throw new IOException(
          url + " holds no backup; check the mount, and give the URL exactly as in the members' --backup-url");
    }
    return chosen;
  }

  private static boolean isNamed(History history, String choice) {
    return history.name().equals(choice)
        || history.name().startsWith(choice + "-")
        || Long.toHexString(history.clusterId()).equals(choice);
  }

  /// The chosen history, or else the one that descends from all others. It never takes the newest as such: after the
  /// loss of all volumes, that can be the history of an empty cluster.
  Catalog onlyCatalog(String choice) throws IOException {
    return catalogFor(choice, new Moment.Latest());
  }

  /// The same, but a revision or a time from before the latest history comes from the ancestor that covers it.
  Catalog catalogFor(String choice, Moment moment) throws IOException {
    List<Catalog> all = catalogs(choice);
    List<Catalog> line = all.size() == 1 ? all : lineOfDescent(all);
    if (!line.isEmpty()) {
      boolean mayBeEarlier = !(moment instanceof Moment.Latest);
      return line.stream().filter(each -> mayBeEarlier && covers(each, moment)).findFirst().orElse(line.getFirst());
    }
    StringBuilder message = new StringBuilder(url + " holds the backups of several clusters; choose with --history:");
    for (Catalog catalog : all) {
      message.append("\n  ").append(catalog.history().name());
      message.append(", up to ").append(catalog.objects().lastKey().end());
    }
    throw new IOException(message.toString());
  }

  /// All histories, the latest first. Empty unless one descends from all others.
  private static List<Catalog> lineOfDescent(List<Catalog> all) throws IOException {
    Map<Catalog, HistoryOrigin> origins = new LinkedHashMap<>();
    for (Catalog catalog : all) {
      HistoryEnd end = HistoryEnd.read(catalog.history());
      if (end != null) {
        origins.put(catalog, HistoryOrigin.read(end));
      }
    }
    Map<Catalog, Long> ancestors = new LinkedHashMap<>();
    origins.forEach(
        (catalog, origin) -> ancestors.put(catalog, origins.values().stream().filter(origin::descendsFrom).count()));
    if (!ancestors.containsValue(origins.size() - 1L)) {
      return List.of();
    }
    return ancestors.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList()
        .reversed();
  }

  private static boolean covers(Catalog catalog, Moment moment) {
    try {
      RestorePlan.chainsTo(moment, catalog);
      return true;
    } catch (IOException notCovered) {
      return false;
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
