package dev.kvorum.server.config;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/// Checks `--read-replica` against the other flags.
final class ReadReplicaFlags {
  private static final String FLAG = "read-replica";
  private static final String LIST_VOTERS = "list the voters in --initial-cluster";

  private ReadReplicaFlags() {}

  /// Also turns `--self-heal` on for a read replica, so call it before anything reads that flag.
  static void check(ConfigValues values) throws ValueException {
    if (!values.bool(FLAG)) {
      return;
    }
    refuse(values, "force-new-cluster", values.bool("force-new-cluster"), "a read replica founds no cluster");
    refuse(values, "backup-auto-restore", values.bool("backup-auto-restore"), "only voters restore a backup");
    boolean isHealingOff = values.isGiven("self-heal") && !values.bool("self-heal");
    refuse(values, "self-heal", isHealingOff, "a read replica always heals by itself");
    refuse(values, "discovery-srv", !values.text("discovery-srv").isEmpty(), LIST_VOTERS);
    refuse(values, "discovery-endpoints", !values.strings("discovery-endpoints").isEmpty(), LIST_VOTERS);
    refuse(values, "leader-priority", values.number("leader-priority") != 0, "a read replica never leads");
    refuse(values, "max-learners", values.number("max-learners") < 1, "a read replica is a learner");
    values.rewrite("self-heal", true);
  }

  private static void refuse(ConfigValues values, String other, boolean contradicts, String why) throws ValueException {
    if (contradicts) {
      throw new ValueException(values.called(FLAG) + " contradicts " + values.called(other) + ": " + why);
    }
  }

  /// The list may name the replica only as `etcdctl member add` prints it, with `--initial-cluster-state=existing`.
  static void checkList(ServerConfig config, List<Note> notes) throws ValueException {
    Map<String, List<GoUrl>> cluster = config.bootstrap().cluster();
    List<GoUrl> own = config.listeners().advertisePeer();
    boolean hasOther = cluster.values().stream().anyMatch(urls -> Collections.disjoint(urls, own));
    boolean hasSelf =
        cluster.containsKey(config.name()) || cluster.values().stream().flatMap(List::stream).anyMatch(own::contains);
    if (!hasOther) {
      throw new ValueException("--read-replica needs a cluster to join", LIST_VOTERS);
    } else if (hasSelf && !config.bootstrap().existing()) {
      throw new ValueException(
          "--read-replica contradicts --initial-cluster, which lists this member as a founder",
          "list only the voters, or set --initial-cluster-state=existing");
    } else if (hasSelf) {
      HealingFlags.checkListed(config, notes);
    }
  }
}
