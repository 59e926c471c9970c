package dev.kvorum.utl;

import dev.kvorum.api.tls.SecretFiles;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.env.store.StoreUrl;
import java.io.IOException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;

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

  /// Never guesses: after the loss of all volumes, the newest history can be that of an empty cluster.
  Catalog onlyCatalog(String choice) throws IOException {
    List<Catalog> all = catalogs(choice);
    if (all.size() == 1) {
      return all.getFirst();
    }
    StringBuilder message = new StringBuilder(url + " holds the backups of several clusters; choose with --history:");
    for (Catalog catalog : all) {
      message.append("\n  ").append(catalog.history().name());
      message.append(", up to ").append(catalog.objects().lastKey().end());
    }
    throw new IOException(message.toString());
  }

  @Override
  public void close() {
    store.close();
  }
}
