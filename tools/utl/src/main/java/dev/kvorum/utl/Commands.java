package dev.kvorum.utl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Program;
import java.util.List;

/// The commands of `etcdutl` as their users see them. All except `backup`, `compact` and `recover` are etcd's.
final class Commands {
  private static final Flag DATA_DIR = Flag.text("data-dir", "", "the data directory; no server may use it").required();

  private static final Command COMPACT =
      new Command(
          "compact",
          "",
          "Removes the history from the database of a stopped member, also if its keys do not fit into the memory",
          DATA_DIR,
          Flag.number("rev", 0, "the oldest revision to keep, the same for all members; 0 for the newest"),
          Flag.text("wal-dir", "", "the directory of the write-ahead log, if not in the data directory"));

  private static final Command DEFRAG =
      new Command("defrag", "", "Defragments the database of a stopped member", DATA_DIR);

  private static final Command HASHKV =
      new Command(
              "hashkv",
              "<filename>",
              "Shows the hash of all revisions of all keys in a database",
              Flag.number("rev", 0, "the last revision to include; 0 for the newest"))
          .taking(1);

  private static final Command MIGRATE =
      new Command(
          "migrate",
          "",
          "Migrates a member's database to the schema of another minor version of etcd",
          DATA_DIR,
          Flag.text("target-version", "", "the target version, such as 3.6; at least 3.5").required(),
          Flag.truth("force", "set the storage version even if the migration is impossible (unsafe)"));

  private static final Command RECOVER =
      new Command(
              "recover",
              "",
              "Turns a surviving member into a cluster of one",
              DATA_DIR,
              Flag.text("wal-dir", "", "the directory of the write-ahead log, if not in the data directory"),
              Flag.truth(
                  "force",
                  "continue even if other members answer; this creates two clusters whose data diverges"))
          .withDetails(
              """
              Turns a surviving member into a cluster of one, after the permanent loss of a majority. It keeps the
              data, and removes all other members. Then start the member as before, and add new members one by one.

              It refuses while another member answers. Never start the other members again on their old data.
              """);

  private static final Command RESTORE =
      new Command(
          "restore",
          "<filename> --data-dir {output dir} [options]",
          "Creates a member's data directory from a snapshot",
          Restore.flagsAnd(
              Flag.truth("skip-hash-check", "accept a snapshot without a checksum, such as a member's db file"),
              Flag.unsigned(
                  "bump-revision", 0, "the number to add to the revision of the snapshot"),
              Flag.truth("mark-compacted", "end all watches of older revisions; use it with --bump-revision")));

  private static final Command STATUS =
      new Command(
          "status",
          "<filename>",
          "Verifies a snapshot, and shows its hash, revision, keys and size",
          Flag.truth("skip-hash-check", "accept a snapshot whose checksum is missing or wrong"));

  static final Command TOOL =
      Command.tool(
          "etcdutl",
          "Works on snapshots, backups and the data directories of stopped members.",
          List.of(
              Flag.duration("timeout", "10s", "how long to wait for the lock on the database file; 0 for no limit"),
              Flag.text("write-out", "simple", "the output format: fields, json, protobuf, simple or table")
                  .withLetter('w')
                  .offering("fields", "json", "protobuf", "simple", "table")),
          new Command.Group(
              "Available Commands:",
              BackupCommands.BACKUP,
              Program.COMPLETION,
              COMPACT,
              DEFRAG,
              HASHKV,
              Program.HELP,
              MIGRATE,
              RECOVER,
              Command.parent("snapshot", "Inspects and restores snapshots", RESTORE, STATUS),
              new Command("version", "", "Shows the version")),
          Command.Group.hidden(BackupRecords.COMMAND));

  private Commands() {}
}
