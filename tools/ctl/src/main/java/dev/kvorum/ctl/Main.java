package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Program;
import dev.kvorum.cli.Terminal;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.io.IOException;

/// Starts `etcdctl`.
public final class Main {
  private Main() {}

  public static void main(String[] words) {
    Interruption.killsThisProcess();
    // System.exit would first look for a logger, which opens the jar
    Runtime.getRuntime().halt(program().run(NativeText.words(words), Terminal.ofProcess()));
  }

  static Program program() {
    return new Program(tool(), Main::run);
  }

  static Command tool() {
    return Command.tool(
        "etcdctl",
        "Reads and writes the keys of an etcd cluster, and manages its members.",
        GlobalFlags.all(),
        KeyCommands.group(),
        UndoCommands.group(),
        TransferCommands.group(),
        InspectionCommands.group(),
        ClusterCommands.group(),
        MaintenanceCommands.group(),
        ConcurrencyCommands.group(),
        AuthenticationCommands.group(),
        UtilityCommands.group());
  }

  private static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    try {
      dispatch(call);
    } catch (ToolException e) {
      if (e instanceof TimeoutFailure timeout) {
        TimeoutFailure.log(call.err(), timeout.reason());
      }
      throw e;
    }
  }

  /// Only the class of the command that is wanted is loaded.
  private static void dispatch(Invocation call) throws ToolException, IOException, InterruptedException {
    switch (call.path()) {
      case "get" -> GetCommand.run(call);
      case "put" -> PutCommand.run(call);
      case "del" -> DelCommand.run(call);
      case "txn" -> TxnCommand.run(call);
      case "compaction" -> CompactionCommand.run(call);
      case "watch" -> WatchCommand.run(call);
      case "history" -> HistoryCommand.run(call);
      case "diff" -> DiffCommand.run(call);
      case "revert" -> RevertCommand.run(call);
      case "export" -> ExportCommand.run(call);
      case "import" -> ImportCommand.run(call);
      case "doctor" -> DoctorCommand.run(call);
      case "du" -> DuCommand.run(call);
      case "top" -> TopCommand.run(call);
      case "cluster restore" -> ClusterCommands.restore(call);
      case "cluster recover" -> ClusterCommands.recover(call);
      case "cluster switchover" -> ClusterCommands.switchover(call);
      case "lease grant" -> LeaseCommands.grant(call);
      case "lease revoke" -> LeaseCommands.revoke(call);
      case "lease timetolive" -> LeaseCommands.timeToLive(call);
      case "lease list" -> LeaseCommands.list(call);
      case "lease keep-alive" -> LeaseKeepAlive.run(call);
      case "alarm disarm" -> AlarmCommands.disarm(call);
      case "alarm list" -> AlarmCommands.list(call);
      case "defrag" -> DefragCommand.run(call);
      case "downgrade validate" -> DowngradeCommands.validate(call);
      case "downgrade enable" -> DowngradeCommands.enable(call);
      case "downgrade cancel" -> DowngradeCommands.cancel(call);
      case "endpoint health" -> EndpointCommands.health(call);
      case "endpoint status" -> EndpointCommands.status(call);
      case "endpoint hashkv" -> EndpointCommands.hashKv(call);
      case "member add" -> MemberCommands.add(call);
      case "member remove" -> MemberCommands.remove(call);
      case "member update" -> MemberCommands.update(call);
      case "member promote" -> MemberCommands.promote(call);
      case "member list" -> MemberCommands.list(call);
      case "move-leader" -> MoveLeaderCommand.run(call);
      case "snapshot save" -> SnapshotSaveCommand.run(call);
      case "snapshot status" -> SnapshotStatusCommand.run(call);
      case "elect" -> ElectCommand.run(call);
      case "lock" -> LockCommand.run(call);
      case "auth enable" -> AuthCommands.enable(call);
      case "auth disable" -> AuthCommands.disable(call);
      case "auth status" -> AuthCommands.status(call);
      case "user add" -> UserCommands.add(call);
      case "user delete" -> UserCommands.delete(call);
      case "user get" -> UserCommands.get(call);
      case "user list" -> UserCommands.list(call);
      case "user passwd" -> UserCommands.changePassword(call);
      case "user grant-role" -> UserCommands.grantRole(call);
      case "user revoke-role" -> UserCommands.revokeRole(call);
      case "role add" -> RoleCommands.add(call);
      case "role delete" -> RoleCommands.delete(call);
      case "role get" -> RoleCommands.get(call);
      case "role list" -> RoleCommands.list(call);
      case "role grant-permission" -> RoleCommands.grantPermission(call);
      case "role revoke-permission" -> RoleCommands.revokePermission(call);
      case "check perf" -> CheckPerfCommand.run(call);
      case "check datascale" -> CheckDatascaleCommand.run(call);
      case "make-mirror" -> MakeMirrorCommand.run(call);
      case "version" -> UtilityCommands.version(call);
      default -> throw new IllegalStateException("nothing does " + call.path());
    }
  }
}
