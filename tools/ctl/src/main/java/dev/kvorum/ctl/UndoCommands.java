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

  private UndoCommands() {}

  static Command.Group group() {
    return Command.Group.unabbreviated("Undo commands", history(), diff(), revert());
  }

  private static Command history() {
    return new Command(
            "history", "[options] <key>", "Lists the past changes of a key or a prefix, oldest first",
            Flag.truth("prefix", "all keys that begin with <key>"),
            Flag.number("from", 0, "the first revision to list"),
            Flag.number("to", 0, "the last revision to list"),
            Flag.truth("summary", "one line for each revision, with the numbers of puts and deletions"),
            VALUE_BYTES, URL, KEY_FILE, HISTORY)
        .taking(1);
  }

  private static Command diff() {
    return new Command(
            "diff", "[options] <prefix> --from <revision>", "Compares the keys of a prefix at two revisions",
            Flag.number("from", 0, "the revision of the lines marked with -").required(),
            Flag.number("to", 0, "the revision of the lines marked with +; by default the current one"),
            PREFIX, VALUE_BYTES, URL, KEY_FILE, HISTORY)
        .taking(1);
  }

  private static Command revert() {
    return new Command(
            "revert", "[options] <prefix> --to <revision>", "Reverts the keys of a prefix to an earlier revision",
            Flag.number("to", 0, "the last revision before the mistake").required(),
            Flag.text("through", "", "the last revision to undo, or \"now\"; by default the first change after --to")
                .offering("now"),
            Flag.text("match", "", "revert only the keys in which this regular expression occurs"),
            Flag.text("replace-lease", "", "the lease (hexadecimal) for keys whose lease is gone; 0 for no lease"),
            Flag.truth("dry-run", "only show the plan"),
            Flag.truth("yes", "do not ask for confirmation").withLetter('y'),
            PREFIX, VALUE_BYTES, URL, KEY_FILE, HISTORY)
        .taking(1)
        .withDetails(
            """
            Gives the keys of a prefix the values that they had at a revision. It shows its plan and asks first.

              etcdctl history /app/ --prefix --summary     find the mistake, for example revision 42
              etcdctl revert /app/ --to 41                 undo the first change after 41, and keep later writes
              etcdctl revert /app/ --to 41 --through 50    undo revisions 42 to 50, and keep later writes
              etcdctl revert /app/ --to 41 --through now   undo all changes after 41

            A key is skipped if it has changed after the undone revisions or after the plan, or if its lease is gone.
            The exit status is then 1. An interrupted revert can be repeated.""");
  }

  /// @return 0 if the flag is not given
  static long revision(Invocation call, String flag) throws ToolException {
    if (call.flags().isGiven(flag) && call.number(flag) < 1) {
      throw new ArgumentsException("--" + flag + " must be a revision of 1 or more");
    }
    return call.number(flag);
  }

  static Path temporaryDirectory(Terminal terminal) {
    String directory = terminal.variables().getOrDefault("TMPDIR", "");
    return NativeText.path(directory.isEmpty() ? Platform.temporaryDirectory() : directory);
  }

  static IOException temporaryFileFailure(IOException cause) {
    return new IOException("cannot write a temporary file (set TMPDIR): " + FailureReason.sentence(cause), cause);
  }
}
