package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Terminal;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.NativeText;
import dev.kvorum.env.Platform;
import java.io.IOException;
import java.nio.file.Path;

/// The flags and the help of `history`, `diff` and `revert`, which etcd's `etcdctl` does not have.
final class UndoCommands {
  private static final Flag URL =
      Flag.text("backup-url", "", "read past revisions from this backup: file:///... or s3://...");
  private static final Flag KEY_FILE =
      Flag.text("backup-key-file", "", "the file with the keys of an encrypted backup");
  private static final Flag HISTORY =
      Flag.text("backup-history", "", "the timeline of the backup: its name in `etcdutl backup list`");
  private static final Flag VALUE_BYTES =
      Flag.size("value-bytes", 256, "how much of each value to show; 0 for all (for -w simple)");
  static final Flag PREFIX = Flag.trueUnlessDenied("prefix", "with --prefix=false, <prefix> is a single key");

  private static final String TIMES =
      """
      A time is 14:30, 2026-03-01, 2026-03-01T14:30:05 or an age such as 2h or 3d. It is in this machine's zone,
      unless it ends with Z or an offset. Times come from a Kvorum member or from a backup; etcd has none.""";

  private UndoCommands() {}

  static Command.Group group() {
    return Command.Group.unabbreviated("Undo commands", history(), diff(), revert());
  }

  private static Command history() {
    return new Command(
            "history", "[options] <key>", "Lists the past changes of a key or a prefix, oldest first",
            Flag.truth("prefix", "all keys that begin with <key>; the default if <key> ends with a slash"),
            Flag.text("from", "", "the first revision or time to list"),
            Flag.text("to", "", "the last revision or time to list"),
            Flag.text("since", "", "list the changes since this time, such as 2h or 14:30"),
            Flag.truth("summary", "one line for each revision, with the numbers of puts and deletions"),
            VALUE_BYTES, URL, KEY_FILE, HISTORY)
        .taking(1)
        .withDetails("Lists the past changes of a key or a prefix with their times, oldest first.\n\n" + TIMES);
  }

  private static Command diff() {
    return new Command(
            "diff", "[options] <prefix> --from <revision>", "Compares the keys of a prefix at two revisions",
            Flag.text("from", "", "the revision or time of the lines marked with -"),
            Flag.text("to", "", "the revision or time of the lines marked with +; by default the current revision"),
            Flag.text("since", "", "in place of --from, a time such as 2h or 14:30"),
            PREFIX, VALUE_BYTES, URL, KEY_FILE, HISTORY)
        .taking(1)
        .withDetails("Compares the keys of a prefix at two revisions or times.\n\n" + TIMES);
  }

  private static Command revert() {
    return new Command(
            "revert", "[options] <prefix> --to <revision>", "Reverts the keys of a prefix to an earlier revision",
            Flag.text("to", "", "the last revision or time before the mistake"),
            Flag.text(
                    "through", "", "the last revision or time to undo, or \"now\"; by default the first change")
                .offering("now"),
            Flag.text("since", "", "undo all changes since this time, such as 2h or 14:30"),
            Flag.text("match", "", "revert only the keys in which this regular expression occurs"),
            Flag.text("replace-lease", "", "the lease (hexadecimal) for keys whose lease is gone; 0 for no lease"),
            Flag.truth("dry-run", "only show the plan"),
            Flag.truth("yes", "do not ask for confirmation").withLetter('y'),
            PREFIX, VALUE_BYTES, URL, KEY_FILE, HISTORY)
        .taking(1)
        .withDetails(
            """
            Gives the keys of a prefix the values that they had at a revision. It shows its plan and asks first.

              etcdctl history /app/ --since 2h --summary   find the mistake, for example revision 42
              etcdctl revert /app/ --to 41                 undo the first change after 41, and keep later writes
              etcdctl revert /app/ --to 41 --through 50    undo revisions 42 to 50, and keep later writes
              etcdctl revert /app/ --to 41 --through now   undo all changes after 41
              etcdctl revert /app/ --since 14:30           undo all changes after 14:30

            A key is skipped if it has changed after the undone revisions or after the plan, or if its lease is gone.
            The exit status is then 1. An interrupted revert can be repeated.

            """
                + TIMES);
  }

  /// @return 0 if the flag is not given
  static long revision(Invocation call, String flag) throws ToolException {
    return call.flags().isGiven(flag) ? requireRevision(flag, call.number(flag)) : 0;
  }

  static long requireRevision(String flag, long number) throws ToolException {
    if (number < 1) {
      throw new ArgumentsException("--" + flag + " must be a revision of 1 or more");
    }
    return number;
  }

  static Path temporaryDirectory(Terminal terminal) {
    String directory = terminal.variables().getOrDefault("TMPDIR", "");
    return NativeText.path(directory.isEmpty() ? Platform.temporaryDirectory() : directory);
  }

  static IOException temporaryFileFailure(IOException cause) {
    return new IOException("cannot write a temporary file (set TMPDIR): " + FailureReason.sentence(cause), cause);
  }
}
