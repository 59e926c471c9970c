package dev.kvorum.server.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reads and checks the flags for finding damage and for self-healing.
final class HealingFlags {
  private static final String AUTO = "--self-heal and --initial-cluster-state=auto";
  private static final List<String> NOT_NEGATIVE =
      List.of("self-heal-backoff", "self-heal-defrag-min-bytes", "scrub-bytes-per-second", "hash-compare-interval");

  private HealingFlags() {}

  static ServerConfig.Healing read(ConfigValues values) {
    return new ServerConfig.Healing(
        values.bool("self-heal") || values.text("initial-cluster-state").equals("auto"),
        values.bool("self-heal"),
        values.bool("read-replica"),
        values.number("self-heal-max-set-aside"),
        values.number("self-heal-backoff"),
        values.number("self-heal-defrag-percent"),
        values.number("self-heal-defrag-min-bytes"),
        values.bool("db-checksums"),
        values.number("scrub-bytes-per-second"),
        values.number("hash-compare-interval"),
        values.bool("self-heal") && values.bool("cluster-commands"));
  }

  /// A member with data starts with any list, as in etcd. It warns, so that a mistake does not first show when the data
  /// is lost.
  static void checkListed(ServerConfig config, List<Note> notes) throws ValueException {
    try {
      requireListed(config);
    } catch (ValueException e) {
      if (!hasLog(config.walDir())) {
        throw e;
      }
      notes.add(
          Note.warn(
              "correct --initial-cluster or --name. Otherwise this member will not start after a loss of its data",
              "error", String.valueOf(e.getMessage())));
    }
  }

  private static boolean hasLog(Path walDir) {
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(walDir, "*.wal")) {
      return segments.iterator().hasNext();
    } catch (IOException missingOrUnreadable) {
      return false;
    }
  }

  /// Members recognize each other by the text of their URLs.
  private static void requireListed(ServerConfig config) throws ValueException {
    Map<String, List<GoUrl>> cluster = config.bootstrap().cluster();
    List<GoUrl> own = config.listeners().advertisePeer();
    if (!Set.copyOf(own).equals(Set.copyOf(cluster.getOrDefault(config.name(), List.of())))) {
      throw new ValueException(
          AUTO + " need this member in --initial-cluster as " + ClusterText.of(Map.of(config.name(), own)),
          "write the same text as in --name and --initial-advertise-peer-urls");
    }
    List<GoUrl> all = cluster.values().stream().flatMap(List::stream).toList();
    if (Set.copyOf(all).size() < all.size()) {
      throw new ValueException("initial cluster " + ClusterText.of(cluster) + " has duplicate url");
    }
  }

  static void check(ConfigValues values) throws ValueException {
    for (String flag : NOT_NEGATIVE) {
      if (values.number(flag) < 0 && (values.bool("self-heal") || !flag.startsWith("self-heal-"))) {
        throw new ValueException(values.called(flag) + " must not be negative");
      }
    }
    ServerConfig.Healing healing = read(values);
    if (healing.selfHeal() && (healing.defragmentPercent() < 1 || healing.defragmentPercent() > 100)) {
      throw new ValueException(values.called("self-heal-defrag-percent") + " must be from 1 to 100");
    }
    boolean discovers = !values.text("discovery-srv").isEmpty() || !values.strings("discovery-endpoints").isEmpty();
    if (healing.autoJoin() && discovers) {
      throw new ValueException(AUTO + " cannot use discovery", "list the members in --initial-cluster");
    }
    if (healing.autoJoin() && values.number("max-learners") < 1) {
      throw new ValueException(AUTO + " need --max-learners of at least 1");
    }
  }
}
