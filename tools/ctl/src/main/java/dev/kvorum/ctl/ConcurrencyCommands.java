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
            "elect", "<election-name> [proposal]", "Runs for a lead and holds it, or tells who leads",
            Flag.truth("listen", "only tell who leads").withLetter('l')),
        new Command(
                "lock", "<lockname> [exec-command arg1 arg2 ...]",
                "Holds a lock, while a command runs or until interrupted",
                Flag.number("ttl", 10, "seconds after which the lock is free when its holder is gone"))
            .withDetails(
                """
                Waits for a lock, runs a command, and gives the lock back. It exits as the command did, which finds \
                the lock's key in ETCD_LOCK_KEY and its revision in ETCD_LOCK_REV. Without a command it shows the \
                key and holds the lock until it is interrupted."""));
  }
}
