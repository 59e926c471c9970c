package dev.kvorum.utl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;

/// The commands for a continuous backup, as their users see them.
final class BackupCommands {
  private static final Flag HISTORY =
      Flag.text("history", "", "the timeline of the backup: its name in `backup list`, or its cluster ID");
  private static final Flag KEY_FILE = Flag.text("key-file", "", "the file with the keys of an encrypted backup");
  private static final Flag TEMP_DIR =
      Flag.text("temp-dir", "", "a directory with room for one database; $TMPDIR or /tmp if empty");
  private static final Flag REVISION = Flag.number("revision", 0, "the last revision to include");
  private static final Flag TIME = Flag.text("time", "", "the last time to include, as in 2026-03-01T14:30:00Z");

  static final Command BACKUP =
      Command.parent(
          "backup",
          "Lists, verifies, restores and prunes a continuous backup",
          new Command(
                  "export", "<url> <filename>", "Saves one moment as a snapshot file", HISTORY, KEY_FILE, REVISION,
                  TIME)
              .taking(2),
          new Command("list", "<url>", "Lists the spans of time that can be restored", HISTORY).taking(1),
          new Command(
                  "prune",
                  "<url>",
                  "Deletes the timelines of former clusters",
                  Flag.durationWithDays("older-than", "7d", "the time since a timeline's last write; at least 2h"),
                  Flag.text("history", "", "delete only this timeline: its full name in `backup list`"),
                  Flag.truth("force", "delete that timeline even if no other one replaces it"),
                  Flag.truth("yes", "delete; without it, the command only shows its plan").withLetter('y'),
                  KEY_FILE,
                  TEMP_DIR)
              .taking(1)
              .withDetails(
                  """
                  Deletes the timelines of former clusters. Without --yes, it only shows what it would delete.
                  A timeline is deleted only if a later one replaces it. That one must have the same cluster ID, unless
                  --history is given, and at least the same revision. It is restored as a test, and must have keys.
                  """),
          new Command(
                  "restore",
                  "<url> --data-dir {output dir} [options]",
                  "Creates a member's data directory from one moment of the backup",
                  Restore.flagsAnd(
                      HISTORY,
                      KEY_FILE,
                      REVISION,
                      TIME,
                      Flag.unsigned("bump-revision", 1_000_000_000, "added to the revision; 0 keeps the history"),
                      Flag.trueUnlessDenied("mark-compacted", "end all watches of older revisions after a bump")))
              .taking(1)
              .withDetails(
                  """
                  Creates a member's data directory from one moment of the backup.
                  Without --revision or --time, it restores the latest moment. All members of the new cluster must be
                  restored to the same moment, so stop the old cluster first, or give all of them the same --revision.
                  """),
          new Command(
                  "verify", "<url>", "Replays the whole backup, and names each damaged or missing object", HISTORY,
                  KEY_FILE, TEMP_DIR)
              .taking(1))
          .refusingUnknownWords();

  private BackupCommands() {}
}
