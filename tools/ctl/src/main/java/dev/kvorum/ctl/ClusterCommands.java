package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.TimeText;
import java.io.IOException;
import java.text.ParseException;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The flags and the help of `cluster restore`, `recover` and `switchover`. etcd's `etcdctl` does not have them.
final class ClusterCommands {
  private static final String COMMON =
      """

      Without --yes, it prints the plan and changes nothing. After an interruption, the same command
      finishes the work. Replaced data is kept in the directory set-aside. All members need --self-heal
      and --cluster-commands, and the caller needs the root role.""";

  private static final long BUMP_MIN = 1_000_000_000L;
  private static final long BUMP_MAX = 1_000_000_000_000_000L;

  private ClusterCommands() {}

  static Command.Group group() {
    Flag yes = Flag.truth("yes", "execute the plan");
    Flag voters = Flag.texts("voters", "", "the names of the future voters; all others become read replicas");
    Flag founderLost =
        Flag.truth("founder-lost", "the founder of an unfinished restore or recovery is permanently lost");
    Flag bump = Flag.number("bump-revision", 0, "what is added to the highest known revision, if more than 1000000000");
    Flag ignoreTimeline =
        Flag.texts("ignore-timeline", "", "timelines of the backup that may be later than this cluster, or still grow");
    Flag authChange =
        Flag.truth("accept-auth-change", "go on if authentication is off afterwards, or your credentials are refused");
    Command restore =
        new Command(
                "restore", "[options]", "Takes the running cluster back to a moment of its backup, or to a snapshot",
                Flag.number("revision", 0, "the revision to restore from the backup"),
                Flag.text("time", "", "the time to restore from the backup, such as 2026-03-01T14:30:00Z"),
                Flag.text("history", "", "the timeline in the backup, if it is not that of this cluster"),
                Flag.text("snapshot", "", "a snapshot file, of Kvorum or of etcd"),
                Flag.truth("skip-hash-check", "accept a snapshot without a checksum, such as a member's db file"),
                Flag.truth("revoke-leases", "remove the restored leases and their keys, so that no lock returns"),
                Flag.truth("ignore-backup", "restore a snapshot file although the backup cannot be read"),
                bump, ignoreTimeline, authChange, founderLost, yes)
            .taking(0)
            .withDetails(
                """
                Takes the running cluster back to a moment of its backup, or to a snapshot file. All later
                changes are lost. The cluster serves until the data has been verified.
                """ + COMMON);
    Command recover =
        new Command(
                "recover", "[options]", "Continues from the survivors after the loss of a majority",
                voters, Flag.truth("ignore-backup", "continue from the best log, even if the backup is further"),
                Flag.text("history", "", "a later timeline of the backup, from whose end the cluster continues"),
                bump, ignoreTimeline, authChange, founderLost, yes)
            .taking(0)
            .withDetails(
                """
                Continues after the loss of a majority, from the best log of all survivors, or from the backup
                if that is further. If only read replicas are left, they become the voters.
                """ + COMMON);
    Command switchover =
        new Command("switchover", "[options]", "Makes the read replicas voters, and the voters replicas", voters, yes)
            .taking(0)
            .withDetails(
                """
                Makes the read replicas voters, and the voters read replicas. All members must be healthy.
                Nothing is lost, and revisions and leases continue.
                """ + COMMON);
    return Command.Group.unabbreviated(
        "Emergency commands",
        Command.parent(
            "cluster", "Restores or recovers a cluster, or moves it to another site", restore, recover, switchover)
            .refusingUnknownWords());
  }

  static void restore(Invocation call) throws ToolException, IOException, InterruptedException {
    boolean hasMoment = Stream.of("revision", "time", "history").anyMatch(call.flags()::isGiven);
    if (hasMoment == call.flags().isGiven("snapshot")
        || (call.flags().isGiven("revision") && call.flags().isGiven("time"))) {
      throw new ArgumentsException("give one of --revision, --time and --snapshot, or --history for its latest moment");
    } else if (call.flags().isGiven("revision") && call.number("revision") < 1) {
      throw new ArgumentsException("--revision must be at least 1");
    }
    ProtoWriter command = withSuccessor(call, begin(Pb.ClusterCommand.Kind.RESTORE), hasMoment);
    command.flag(Pb.ClusterCommand.REVOKES_LEASES, call.truth("revoke-leases"));
    command.number(Pb.ClusterCommand.REVISION, call.number("revision"));
    command.number(Pb.ClusterCommand.TIME_MILLIS, call.flags().isGiven("time") ? parseTime(call.text("time")) : 0);
    SnapshotSource snapshot =
        hasMoment ? null : SnapshotSource.read(call.text("snapshot"), call.truth("skip-hash-check"));
    if (snapshot != null) {
      command.number(Pb.ClusterCommand.SNAPSHOT_BYTES, snapshot.databaseBytes());
      command.bytes(Pb.ClusterCommand.SNAPSHOT_SHA256, snapshot.sha256().array());
    }
    boolean hasNewOption = call.flags().isGiven("bump-revision") || call.truth("revoke-leases");
    ClusterRun.run(call, command.toByteArray(), snapshot, hasNewOption);
  }

  /// Adds the options that a restore and a recovery share.
  ///
  /// @param readsBackup whether the options name the backup as the source
  private static ProtoWriter withSuccessor(Invocation call, ProtoWriter command, boolean readsBackup)
      throws ArgumentsException {
    long bump = call.number("bump-revision");
    List<String> ignored = call.flags().texts("ignore-timeline");
    if (call.flags().isGiven("bump-revision") && (bump < BUMP_MIN || bump > BUMP_MAX)) {
      throw new ArgumentsException("--bump-revision must be between " + BUMP_MIN + " and " + BUMP_MAX);
    } else if (call.truth("ignore-backup") && (readsBackup || !ignored.isEmpty())) {
      throw new ArgumentsException("--ignore-backup contradicts the options that need the backup");
    }
    command.flag(Pb.ClusterCommand.IS_FOUNDER_LOST, call.truth("founder-lost"));
    command.flag(Pb.ClusterCommand.IGNORES_BACKUP, call.truth("ignore-backup"));
    command.text(Pb.ClusterCommand.HISTORY, call.text("history"));
    command.number(Pb.ClusterCommand.BUMP_REVISION, bump);
    new TreeSet<>(ignored).forEach(name -> command.text(Pb.ClusterCommand.IGNORED_TIMELINES, name));
    command.flag(Pb.ClusterCommand.ACCEPTS_AUTH_CHANGE, call.truth("accept-auth-change"));
    return command;
  }

  private static long parseTime(String text) throws ArgumentsException {
    try {
      return Math.max(1, TimeText.parse(text));
    } catch (ParseException e) {
      throw new ArgumentsException(
          "--time needs a date, a time and a zone, as in 2026-03-01T14:30:00Z: " + e.getMessage());
    }
  }

  static void recover(Invocation call) throws ToolException, IOException, InterruptedException {
    ProtoWriter command = withVoters(call, begin(Pb.ClusterCommand.Kind.RECOVER));
    withSuccessor(call, command, call.flags().isGiven("history"));
    ClusterRun.run(call, command.toByteArray(), null, call.flags().isGiven("bump-revision"));
  }

  static void switchover(Invocation call) throws ToolException, IOException, InterruptedException {
    ClusterRun.run(call, withVoters(call, begin(Pb.ClusterCommand.Kind.SWITCHOVER)).toByteArray(), null, false);
  }

  private static ProtoWriter begin(int kind) {
    ProtoWriter command = new ProtoWriter(64);
    command.number(Pb.ClusterCommand.KIND, kind);
    return command;
  }

  private static ProtoWriter withVoters(Invocation call, ProtoWriter command) throws ArgumentsException {
    List<String> names = call.flags().texts("voters");
    if (call.flags().isGiven("voters") && (names.isEmpty() || names.contains(""))) {
      throw new ArgumentsException("--voters needs the names of members, separated by commas");
    }
    new TreeSet<>(names).forEach(name -> command.text(Pb.ClusterCommand.VOTERS, name));
    return command;
  }
}
