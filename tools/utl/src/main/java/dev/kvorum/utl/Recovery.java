package dev.kvorum.utl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/// `recover`: makes a new cluster from the surviving member of a cluster that has permanently lost its majority.
///
/// It writes what `--force-new-cluster` writes: log entries that remove the other members. Both Kvorum and etcd can
/// start from the result. It also checks that the other members are really gone, and shows what the survivor holds.
final class Recovery {
  private static final String LEARNER_STEPS =
      "It is a voter now. Add it to --initial-cluster of all members, itself included: empty members that do not list"
          + " it would found another cluster. Start it without --read-replica, then add new members one by one.";

  private Recovery() {}

  static void run(Disk disk, Invocation call) throws IOException, ToolException, InterruptedException {
    Database database = Database.ofDirectory(call);
    MemberConfig member = member(call);
    Survivor survivor = database.whenFree(() -> Survivor.read(disk, member));
    ClusterMember self = survivor.members().member(survivor.id());
    if (self == null) {
      throw new ToolException(
          ExitStatus.ERROR, survivor.name() + " is no member of its cluster: it was removed, or had not joined yet");
    }
    if (survivor.others().isEmpty()) {
      call.out().line(survivor.name() + " is alone in its cluster already, and holds all up to revision "
          + survivor.revision() + ".");
      return;
    }
    if (!call.truth("force")) {
      requireSilence(Survey.answering(self, survivor.others()));
    }
    database.whenFree(() -> isolate(member));
    report(survivor, self.isLearner(), call);
  }

  private static MemberConfig member(Invocation call) throws IOException {
    MemberConfig member =
        MemberConfig.of("", Database.directory(call)).withCluster(cluster -> cluster.withForceNew(true));
    String walDir = call.text("wal-dir");
    return walDir.isEmpty() ? member : member.withWalDir(Database.path(walDir));
  }

  private static void requireSilence(List<String> answering) throws ToolException {
    if (!answering.isEmpty()) {
      throw new ToolException(
          ExitStatus.ERROR,
          "not all other members are lost. These answer: " + String.join(", ", answering)
              + ". If most members of the cluster are alive, it needs no recovery. If not, stop them first; then choose"
              + " the one that holds most. --force goes on all the same, and leaves two clusters that each take writes"
              + " which the other lacks");
    }
  }

  /// @return the member's id
  private static long isolate(MemberConfig member) throws IOException {
    Bootstrap alone =
        Bootstrap.run(
            RealWorld.create(Runtime.getRuntime().availableProcessors()),
            member,
            () -> {
              throw new StartupException("the log in " + member.walDir() + " holds nothing");
            });
    alone.close();
    return alone.memberId();
  }

  private static void report(Survivor survivor, boolean wasLearner, Invocation call) {
    String others = survivor.others().stream().map(Survivor::nameOf).collect(Collectors.joining(", "));
    call.out()
        .line(survivor.name() + " is a cluster of its own now, and holds all up to revision " + survivor.revision()
            + ".")
        .line(wasLearner ? LEARNER_STEPS : "Start it as before, then add new members one by one.")
        .line("Removed: " + others + ". Never start them again on their old data.");
  }
}
