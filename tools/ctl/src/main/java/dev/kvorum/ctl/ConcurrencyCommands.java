package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;

/// The definitions of the concurrency commands, such as `lock` and `elect`.
final class ConcurrencyCommands {
  private ConcurrencyCommands() {}

  static Command.Group group() {
    return new Command.Group(
        "Concurrency commands",
        new Command(
            "elect", "<election-name> [proposal]", "Campaigns in an election, or observes its leader",
            Flag.truth("listen", "only observe the leader").withLetter('l')),
        new Command(
                "lock", "<lockname> [exec-command arg1 arg2 ...]",
                "Holds a lock, while a command runs or until interrupted",
                Flag.number("ttl", 10, "seconds after which the lock of a dead holder is released"))
            .withDetails(
                """
                Waits for a lock, runs a command, and releases the lock. It exits with the command's status. \
                The command gets the lock's key in ETCD_LOCK_KEY and its revision in ETCD_LOCK_REV. Without a \
                command, it shows the key and holds the lock until it is interrupted."""));
  }
}
