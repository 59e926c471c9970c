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
                "txn", "[options]", "Does several things at once, or others if a condition fails",
                Flag.truth("interactive", "ask for each part").withLetter('i'))
            .withDetails(
                """
                Reads a transaction from stdin and has it done as one step. It has three parts, each of which an \
                empty line ends:

                  conditions, which must all hold              mod("key1") > "0"
                  requests to do if they do                    put key1 "overwrote-key1"
                  requests to do if one of them does not       put key1 "created-key1"

                A condition compares val, ver, create, mod or lease of a key by =, !=, < or > with a value in quotes. A
                request is get, put or del with the flags of these commands."""),
        new Command(
            "compaction", "[options] <revision>", "Forgets the history of all keys before a revision",
            Flag.truth("physical", "wait until the space of all that is forgotten is free")),
        watch(),
        Command.parent(
            "lease",
            "Grants, renews and ends leases, with which keys vanish",
            new Command("grant", "<ttl>", "Grants a lease for so many seconds"),
            new Command("revoke", "<leaseID>", "Ends a lease and deletes its keys"),
            new Command(
                "timetolive", "<leaseID> [options]", "Tells how long a lease still has",
                Flag.truth("keys", "list its keys, too")),
            new Command("list", "", "Lists all leases"),
            new Command(
                "keep-alive", "[options] <leaseID>", "Renews a lease until interrupted",
                Flag.truth("once", "renew it once"))));
  }

  static Command get() {
    return new Command(
        "get", "[options] <key> [range_end]", "Reads a key, or a range of keys",
        Flag.text("consistency", "l", "l for the newest state, s for what the member asked has").offering("l", "s"),
        Flag.text("order", "", "ASCEND or DESCEND").offering("ASCEND", "DESCEND"),
        Flag.text("sort-by", "", "CREATE, KEY, MODIFY, VALUE or VERSION")
            .offering("CREATE", "KEY", "MODIFY", "VALUE", "VERSION"),
        Flag.number("limit", 0, "how many keys at most"),
        Flag.truth("prefix", "all keys that begin with <key>"),
        Flag.truth("from-key", "all keys from <key> on, by their bytes"),
        Flag.number("rev", 0, "the state at this revision"),
        Flag.truth("keys-only", "leave out the values"),
        Flag.truth("count-only", "only count (for -w fields)"),
        Flag.truth("print-value-only", "leave out the keys (for -w simple)"),
        Flag.number("min-create-rev", 0, "only keys created at this revision or later"),
        Flag.number("max-create-rev", 0, "only keys created at this revision or before"),
        Flag.number("min-mod-rev", 0, "only keys changed at this revision or later"),
        Flag.number("max-mod-rev", 0, "only keys changed at this revision or before"),
        Flag.truth("stream", "have the server send the answer in pieces"));
  }

  static Command put() {
    return new Command(
            "put", "[options] <key> <value> (<value> can also be given from stdin)", "Writes a key",
            Flag.text("lease", "0", "lease (its id in hexadecimal) that the key goes with"),
            Flag.truth("prev-kv", "show what the key was before"),
            Flag.truth("ignore-value", "keep the value that the key has"),
            Flag.truth("ignore-lease", "keep the lease that the key has"))
        .withDetails(
            """
            Writes a key. Without <value>, all of stdin becomes the value:

              etcdctl put key < file

            A key or value that begins with - stands behind --:

              etcdctl put -- key -5""");
  }

  static Command del() {
    return new Command(
        "del", "[options] <key> [range_end]", "Deletes a key, or the range of keys [key, range_end)",
        Flag.truth("prefix", "all keys that begin with <key>"),
        Flag.truth("prev-kv", "show what is deleted"),
        Flag.truth("from-key", "all keys from <key> on, by their bytes"),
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
            Flag.truth("prev-kv", "show what a key was before, too"),
            Flag.truth("progress-notify", "tell from time to time up to which revision nothing was missed"))
        .withDetails(
            """
            Shows each change of a key, or of a range of keys, until interrupted. What it watches may also stand in
            ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END.

            A command behind -- runs once for each change. It finds ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE,
            ETCD_WATCH_KEY and ETCD_WATCH_VALUE in its environment, the last three in double quotes:

              etcdctl watch config -- sh -c 'echo "$ETCD_WATCH_KEY is now $ETCD_WATCH_VALUE"'

            With -i, each line from stdin is one watch, with its own flags; the line "progress" has the server say up
            to which revision all has been shown.""");
  }
}
