package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Etcd;

/// The flags, the help and the connection of `export` and `import`, which etcd's `etcdctl` does not have.
final class TransferCommands {
  /// A request cannot limit the size of its response. A larger response is dropped, and fewer keys are requested.
  private static final int RECEIVE_BYTES_MAX = 12 << 20;

  private TransferCommands() {}

  static Command.Group group() {
    return Command.Group.unabbreviated(
        "Export commands",
        new Command(
                "export", "[options] <prefix>", "Writes the keys of a prefix as JSON for review and version control",
                Flag.number("rev", 0, "the revision to export; by default the current one"),
                Flag.truth("with-leased", "also export keys that have a lease; an import makes them permanent"),
                UndoCommands.PREFIX)
            .taking(1),
        new Command(
                "import", "[options] [file]", "Writes the keys of a file from `export`, `get -w json` or Consul",
                Flag.truth("dry-run", "only check the file and show the changes"),
                Flag.text("prefix", "", "put this text and one / before each key"),
                Flag.truth("with-leased", "also import the keys of `get -w json` that have a lease, as permanent keys"))
            .withDetails(
                """
                Writes the keys of a file from `etcdctl export`, `etcdctl get -w json` or `consul kv export`. Without a
                file, or with -, it reads stdin. It checks the whole file first, writes only new and changed keys, and
                deletes nothing. An interrupted import can be repeated."""));
  }

  static Session open(Invocation call) throws ToolException {
    return Session.open(call, RECEIVE_BYTES_MAX);
  }

  /// A client that applies `--command-timeout` to each request.
  static Etcd client(Invocation call, Session session) {
    return Etcd.over(session.calls(), call.flags().duration("command-timeout"));
  }
}
