package dev.kvorum.utl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Program;
import java.util.List;

/// The commands of `etcdutl` as their users see them. All except `backup` and `recover` are etcd's.
final class Commands {
  private static final Flag DATA_DIR = Flag.text("data-dir", "", "the data directory; no server may use it").required();

  private static final Command DEFRAG =
      new Command("defrag", "", "Gives the space of free pages back to the disk", DATA_DIR);

  private static final Command HASHKV =
      new Command(
              "hashkv",
              "<filename>",
              "Tells the hash of all revisions of all keys in a database",
              Flag.number("rev", 0, "the last revision to take in; 0 for the newest"))
          .taking(1);

  private static final Command MIGRATE =
      new Command(
          "migrate",
          "",
          "Has a member's database be as another minor version of etcd needs it",
          DATA_DIR,
          Flag.text("target-version", "", "that version, as in 3.6; 3.5 at least").required(),
          Flag.truth("force", "writes the version down though there is no way to it; nobody should need this"));

  private static final Command RECOVER =
      new Command(
              "recover",
              "",
              "Makes a cluster of the one member that is left",
              DATA_DIR,
              Flag.text("wal-dir", "", "where its log is, if not in the data directory"),
              Flag.truth(
                  "force",
                  "goes on though other members answer: there are two clusters then, and what clients write to one is"
                      + " missing in the other"))
          .withDetails(
              """
              When most members of a cluster are lost for good, those that are left can do nothing. Run on the data
              directory of one of them, this makes it a cluster of its own, with all that it holds: the others are
              removed from it. Start it as before then, and add new members one by one.

              It refuses while another member answers. None of the others may ever be started again on its old data.
              """);

  private static final Command RESTORE =
      new Command(
          "restore",
          "<filename> --data-dir {output dir} [options]",
          "Makes a member's data directory of a saved database",
          Restore.flagsAnd(
              Flag.truth("skip-hash-check", "takes a database without a checksum, as data directories have it"),
              Flag.unsigned(
                  "bump-revision", 0, "by how much the next revision is higher than that of the saved database"),
              Flag.truth("mark-compacted", "ends all watches of older revisions; goes with --bump-revision")));

  private static final Command STATUS =
      new Command(
          "status",
          "<filename>",
          "Checks a saved database, and tells its hash, revision, keys and size",
          Flag.truth("skip-hash-check", "accepts a snapshot whose checksum is missing or wrong"));

  static final Command TOOL =
      Command.tool(
          "etcdutl",
          "Works on the data of etcd while no server has it open.",
          List.of(
              Flag.duration("timeout", "10s", "how long to wait for whoever has the database open; 0 for ever"),
              Flag.text("write-out", "simple", "how to write answers: fields, json, protobuf, simple or table")
                  .withLetter('w')
                  .offering("fields", "json", "protobuf", "simple", "table")),
          new Command.Group(
              "Available Commands:",
              BackupCommands.BACKUP,
              Program.COMPLETION,
              DEFRAG,
              HASHKV,
              Program.HELP,
              MIGRATE,
              RECOVER,
              Command.parent("snapshot", "Looks at saved databases, and restores them", RESTORE, STATUS),
              new Command("version", "", "Tells the version")),
          Command.Group.hidden(BackupRecords.COMMAND));

  private Commands() {}
}
