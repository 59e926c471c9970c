package dev.kvorum.utl;

import dev.kvorum.api.EtcdException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.env.FailureReason;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.FileSystemException;

/// Runs the [Commands], and turns their failures into exit statuses.
final class Etcdutl {
  private Etcdutl() {}

  /// @throws ToolException with etcd's text and status
  static void run(Invocation call) throws ToolException, InterruptedException {
    try {
      dispatch(call);
    } catch (EtcdException refusal) {
      throw new ToolException(ExitStatus.ERROR, refusal.text().replaceFirst("^etcdserver: ", ""));
    } catch (IOException failure) {
      throw new ToolException(ExitStatus.ERROR, textOf(failure));
    }
  }

  private static void dispatch(Invocation call) throws IOException, ToolException, InterruptedException {
    Disk disk = Disks.preferLinux();
    switch (call.path()) {
      case "backup export" -> BackupRestore.toSnapshot(disk, call);
      case "backup list" -> BackupList.run(disk, call);
      case "backup prune" -> BackupPrune.run(disk, call);
      case "backup restore" -> BackupRestore.toDirectory(disk, call);
      case "backup verify" -> BackupVerify.run(disk, call);
      case "backup-records" -> BackupRecords.run(disk, call);
      case "compact" -> Compactor.run(disk, call);
      case "defrag" -> Defragmenter.run(disk, call);
      case "hashkv" -> KeysHash.run(disk, call);
      case "migrate" -> Migration.run(disk, call);
      case "recover" -> Recovery.run(disk, call);
      case "snapshot restore" -> Restore.run(disk, call);
      case "snapshot status" -> SnapshotStatus.run(disk, call);
      case "version" ->
          call.out().line("etcdutl version: " + MemberConfig.ETCD_VERSION).line("API version: " + minor());
      default -> throw new IllegalArgumentException("no command " + call.path());
    }
  }

  private static String minor() {
    return MemberConfig.ETCD_VERSION.substring(0, MemberConfig.ETCD_VERSION.lastIndexOf('.'));
  }

  /// What went wrong, in the words that operators know.
  static String textOf(IOException failure) {
    return switch (failure) {
      // omit the offset if the whole file is no database
      case CorruptionException corruption when corruption.offset() == 0 -> corruption.what();
      case FileSystemException trouble -> FailureReason.sentence(trouble);
      default -> String.valueOf(failure.getMessage());
    };
  }

  /// @param words the command takes, which is one
  /// @throws ToolException when there are more or fewer
  static String onlyWord(Invocation call) throws ToolException {
    if (call.words().size() != 1) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, call.path() + " requires exactly one argument");
    }
    return call.words().getFirst();
  }
}
