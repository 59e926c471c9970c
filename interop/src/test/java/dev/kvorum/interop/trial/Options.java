package dev.kvorum.interop.trial;

import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Arguments;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The command line of `bin/trial`, checked.
///
/// @param server the server on trial
/// @param etcd one to compare with, or to mix with; null when there is none
/// @param tools a directory with etcdctl and etcdutl; null when there is none
/// @param directory for data and logs
record Options(
    Kind kind,
    int members,
    int times,
    long seed,
    Conditions conditions,
    Program server,
    @Nullable Program etcd,
    @Nullable Path tools,
    Path directory) {
  /// The trials there are.
  enum Kind {
    KILLS(new Kills(), 3, 100, "the leader is killed under load"),
    CRASHES(new Crashes(), 3, 300, "members crash behind relays that stay silent, and are started again at once"),
    STALLS(new Stalls(), 3, 3, "all members stand still for longer than leases live"),
    GROWTH(new Growth(), 5, 1, "members are added, removed, replaced and promoted"),
    EXCHANGES(new Walk(Walk.Way.EXCHANGE), 3, 6, "members of etcd and ours take turns on their directories"),
    REPLACEMENTS(new Walk(Walk.Way.REPLACE), 3, 6, "members of etcd are removed and ours added, and back"),
    DOWNGRADES(new Downgrades(), 3, 2, "down to the etcd 3.6 of --etcd and up again, beside the etcd of --tools"),
    RESTORES(new Restores(), 3, 1, "a snapshot becomes a new cluster, by etcd's own tools"),
    BACKUP(new Backups(FaultyFileStore::create), 3, 100, "random revisions are restored from an encrypted directory"),
    BACKUP_S3(new Backups(FaultyS3Store::new), 3, 100, "the same from an S3 server, without encryption"),
    HEALING(new Healing(), 3, 30, "with --self-heal, data is deleted, damaged or replaced by an old backup"),
    PRESSURE(new Pressure(false), 3, 20, "small members meet stalled clients, large values, a slow follower and store"),
    FULL_TMP(new Pressure(true), 3, 20, "the same, and the disk of their temporary files is full; needs root"),
    PARTITIONS(new Partitions(), 3, 21, "the leader's network fails, both ways, one way, or again and again"),
    CLIENTS(new Clients(false), 3, 20, "members are killed and stand still while our Java client is in use"),
    CUTS(new Clients(true), 3, 30, "the same, and they are cut off from each other, too"),
    ENDURANCE(new Endurance(false, ""), 3, 90, "many features, clients and faults at once, and no figure may grow"),
    HEALTHY(new Endurance(true, ""), 3, 60, "the same without faults and noisy clients, and no warning may be logged");

    final Trial trial;
    final int members;
    final int times;
    final String what;

    Kind(Trial trial, int members, int times, String what) {
      this.trial = trial;
      this.members = members;
      this.times = times;
      this.what = what;
    }

    /// Whether both kinds of server are in it at once; else they have one each.
    boolean isMixed() {
      return trial instanceof Walk || trial instanceof Downgrades;
    }

    String word() {
      return Arguments.word(this);
    }
  }

  static String usage() {
    StringBuilder text = new StringBuilder("usage: bin/trial TRIAL [options]\n\n");
    for (Kind kind : Kind.values()) {
      text.append("  %-14s%s\n".formatted(kind.word(), kind.what));
    }
    return text
        + """
          twin          other people's clients meet the same faults on etcd and here; see bin/trial twin --help

          --members N         members of the cluster, where that is free
          --times N           how often the harm is done, or the number of restored revisions, seeds or minutes
          --seed N            draws what the clients ask and when harm is done
          --rtt N             milliseconds of a round trip between members (not in network namespaces)
          --client-rtt N      the same between clients and members
          --memory N          MiB for each member
          --server PATH       the server on trial (bin/etcd)
          --etcd PATH         an etcd to compare with, or to mix with
          --tools DIRECTORY   where etcd 3.7, etcdctl and etcdutl are
          --directory PATH    for data and logs, kept when something is found (build/trial)
        """;
  }

  /// The first word is the repository.
  static Options parse(Arguments arguments) {
    Path root = Path.of(arguments.first("repository"));
    Kind kind = Arguments.constant("TRIAL", arguments.first("trial"), List.of(Kind.values()));
    Path etcd = arguments.program("--etcd");
    Path server = arguments.program("--server");
    Path tools = arguments.has("--tools") ? arguments.path("--tools", root) : null;
    if (tools != null && !Files.exists(tools)) {
      throw new IllegalArgumentException("--tools: there is no " + tools);
    }
    Conditions conditions = Conditions.parse(arguments);
    boolean hasNetwork = kind == Kind.PARTITIONS || kind == Kind.CUTS || kind.trial instanceof Endurance;
    if (hasNetwork && conditions.rttMillis() + conditions.clientRttMillis() > 0) {
      throw new IllegalArgumentException(kind.word() + " has its own network, and takes no --rtt or --client-rtt");
    }
    return new Options(
        kind,
        arguments.number("--members", kind.members, 1, 9),
        arguments.number("--times", kind.times, 1, 100_000),
        arguments.number("--seed", new SplittableRandom().nextInt(1, 1_000_000_000), 1, Integer.MAX_VALUE),
        conditions,
        server == null ? new Program("kvorum", root.resolve("bin/etcd")) : new Program(server.toString(), server),
        etcd == null ? null : new Program("etcd", etcd),
        tools,
        arguments.path("--directory", root.resolve("build/trial")));
  }

  /// The programs to test, in order.
  List<Program> sides() {
    List<Program> sides = new ArrayList<>(List.of(server));
    boolean needsKvorum =
        kind == Kind.HEALING
            || kind.trial instanceof Pressure
            || kind.trial instanceof Backups
            || kind.trial instanceof Endurance;
    if (etcd != null && !kind.isMixed() && !needsKvorum) {
      sides.add(etcd);
    }
    return sides;
  }
}
