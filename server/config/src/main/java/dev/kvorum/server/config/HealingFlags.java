package dev.kvorum.server.config;

import java.util.List;

/// Reads and checks the flags for finding damage and for self-healing.
final class HealingFlags {
  private static final List<String> NOT_NEGATIVE =
      List.of("self-heal-backoff", "self-heal-defrag-min-bytes", "scrub-bytes-per-second", "hash-compare-interval");

  private HealingFlags() {}

  static ServerConfig.Healing read(ConfigValues values) {
    return new ServerConfig.Healing(
        values.bool("self-heal") || values.text("initial-cluster-state").equals("auto"),
        values.bool("self-heal"),
        values.number("self-heal-max-set-aside"),
        values.number("self-heal-backoff"),
        values.number("self-heal-defrag-percent"),
        values.number("self-heal-defrag-min-bytes"),
        values.bool("db-checksums"),
        values.number("scrub-bytes-per-second"),
        values.number("hash-compare-interval"));
  }

  static void check(ConfigValues values) throws ValueException {
    for (String flag : NOT_NEGATIVE) {
      if (values.number(flag) < 0) {
        throw new ValueException(values.called(flag) + " must not be negative");
      }
    }
    ServerConfig.Healing healing = read(values);
    if (healing.defragmentPercent() < 1 || healing.defragmentPercent() > 100) {
      throw new ValueException(values.called("self-heal-defrag-percent") + " must be from 1 to 100");
    }
    boolean discovers = !values.text("discovery-srv").isEmpty() || !values.strings("discovery-endpoints").isEmpty();
    if (healing.autoJoin() && discovers) {
      throw new ValueException(
          "--self-heal and --initial-cluster-state=auto cannot use discovery", "list the members in --initial-cluster");
    }
  }
}
