package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;

/// The definitions of the commands for keys and leases.
final class KeyCommands {
  private KeyCommands() {}

  static Command.Group group() {
    return new Command.Group(
        "Key-value commands",
        get(),
        put(),
        del(),
        new Command(
                "txn", "[options]", "Runs a transaction from stdin",
                Flag.truth("interactive", "ask for each part").withLetter('i'))
            .withDetails(
                """
                Reads a transaction from stdin and runs it atomically. An empty line ends each of its three parts:

                  conditions, which must all hold              mod("key1") > "0"
                  requests to run if all hold                  put key1 "overwrote-key1"
                  requests to run otherwise                    put key1 "created-key1"

                A condition compares val, ver, create, mod or lease of a key by =, !=, < or > with a value in quotes. A
                request is get, put or del with the flags of these commands."""),
        new Command(
            "compaction", "[options] <revision>", "Removes the history of all keys before a revision",
            Flag.truth("physical", "wait until the old revisions are removed from the database")),
        watch(),
        Command.parent(
            "lease",
            "Grants, renews and revokes leases, which make keys expire",
            new Command("grant", "<ttl>", "Grants a lease with a TTL in seconds"),
            new Command("revoke", "<leaseID>", "Revokes a lease and deletes its keys"),
            new Command(
                "timetolive", "<leaseID> [options]", "Shows the remaining TTL of a lease",
                Flag.truth("keys", "list its keys, too")),
            new Command("list", "", "Lists all leases"),
            new Command(
                "keep-alive", "[options] <leaseID>", "Renews a lease until interrupted",
                Flag.truth("once", "renew it once"))));
  }

  static Command get() {
    return new Command(
        "get", "[options] <key> [range_end]", "Reads a key, or a range of keys",
        Flag.text("consistency", "l", "l for linearizable, s for serializable (may be stale)").offering("l", "s"),
        Flag.text("order", "", "the sort order: ASCEND or DESCEND").offering("ASCEND", "DESCEND"),
        Flag.text("sort-by", "", "sort by CREATE, KEY, MODIFY, VALUE or VERSION")
            .offering("CREATE", "KEY", "MODIFY", "VALUE", "VERSION"),
        Flag.number("limit", 0, "the largest number of keys; 0 for no limit"),
        Flag.truth("prefix", "all keys that begin with <key>"),
        Flag.truth("from-key", "all keys from <key> on, in byte order"),
        Flag.number("rev", 0, "read at this revision; 0 for the current one"),
        Flag.truth("keys-only", "leave out the values"),
        Flag.truth("count-only", "only count (for -w fields)"),
        Flag.truth("print-value-only", "leave out the keys (for -w simple)"),
        Flag.number("min-create-rev", 0, "only keys created at this revision or later"),
        Flag.number("max-create-rev", 0, "only keys created at this revision or before"),
        Flag.number("min-mod-rev", 0, "only keys changed at this revision or later"),
        Flag.number("max-mod-rev", 0, "only keys changed at this revision or before"),
        Flag.truth("stream", "receive the response as a stream of chunks"));
  }

  static Command put() {
    return new Command(
            "put", "[options] <key> <value> (<value> can also be given from stdin)", "Writes a key",
            Flag.text("lease", "0", "the ID of the lease to attach the key to, in hexadecimal"),
            Flag.truth("prev-kv", "show the previous key and value"),
            Flag.truth("ignore-value", "keep the value that the key has"),
            Flag.truth("ignore-lease", "keep the lease that the key has"))
        .withDetails(
            """
            Writes a key. Without <value>, all of stdin becomes the value:

              etcdctl put key < file

            Put -- before a key or value that begins with a hyphen:

              etcdctl put -- key -5""");
  }

  static Command del() {
    return new Command(
        "del", "[options] <key> [range_end]", "Deletes a key, or the range of keys [key, range_end)",
        Flag.truth("prefix", "all keys that begin with <key>"),
        Flag.truth("prev-kv", "show what is deleted"),
        Flag.truth("from-key", "all keys from <key> on, in byte order"),
        Flag.truth("range", "do not wait two seconds before a range is deleted"));
  }

  static Command watch() {
    return new Command(
            "watch",
            "[options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]",
            "Shows each change of a key, or of a range of keys",
            Flag.truth("interactive", "read what to watch from stdin, line by line").withLetter('i'),
            Flag.truth("prefix", "all keys that begin with <key>"),
            Flag.number("rev", 0, "begin with the changes of this revision"),
            Flag.truth("prev-kv", "also show the previous key and value"),
            Flag.truth("progress-notify", "request periodic progress notifications"))
        .withDetails(
            """
            Shows each change of a key, or of a range of keys, until interrupted. The range can also be set in
            ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END.

            A command after -- runs once for each change. It finds ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE,
            ETCD_WATCH_KEY and ETCD_WATCH_VALUE in its environment, the last three in double quotes:

              etcdctl watch config -- sh -c 'echo "$ETCD_WATCH_KEY is now $ETCD_WATCH_VALUE"'

            With -i, each line from stdin is one watch, with its own flags; the line "progress" requests a progress
            notification.""");
  }
}
