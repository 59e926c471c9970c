package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import java.util.List;

/// The definitions of the cluster maintenance commands.
final class MaintenanceCommands {
  private static final Flag CLUSTER = Flag.truth("cluster", "use the endpoints of all members of the cluster");

  private MaintenanceCommands() {}

  static Command.Group group() {
    return new Command.Group(
        "Cluster maintenance commands",
        Command.parent(
            "alarm",
            "Lists and clears alarms, which make a cluster refuse writes",
            new Command("disarm", "", "Clears all alarms"),
            new Command("list", "", "Lists all alarms")),
        new Command("defrag", "[options]", "Defragments the members' databases, to release free space", CLUSTER),
        Command.parent(
            "downgrade",
            "Prepares a cluster for members of the previous minor version",
            new Command("validate", "<TARGET_VERSION>", "Shows whether the cluster can be downgraded"),
            new Command("enable", "<TARGET_VERSION>", "Starts a downgrade, so that members can run that version"),
            new Command("cancel", "", "Cancels the downgrade")),
        Command.parent(
                "endpoint",
                "Shows the health, status or hash of each endpoint",
                new Command("health", "[options]", "Shows whether each member can read a key, and how fast", CLUSTER),
                new Command("status", "[options]", "Shows each member's version, size, leader and raft term", CLUSTER)
                    .withDetails(
                        """
                        Shows the status of each member. With -w simple, the columns are: endpoint, ID, \
                        version, storage version, database size, size in use, percentage not in use, quota, \
                        whether it leads, whether it is a learner, raft term, raft index, applied index, errors, \
                        downgrade target version, whether a downgrade is enabled."""),
                new Command(
                    "hashkv", "[options]", "Shows a hash of each member's keys, which should be the same", CLUSTER,
                    Flag.number("rev", 0, "hash the history up to this revision, not to the newest")))
            .withFlags(CLUSTER),
        member(),
        new Command("move-leader", "<transferee-member-id>", "Transfers the leadership to another member"),
        snapshot());
  }

  private static Command snapshot() {
    Command save =
        new Command("save", "<filename>", "Saves a member's database to a file")
            .withDetails(
                """
                Saves a member's database to a file, from which `etcdutl snapshot restore` makes a new cluster. \
                The file appears under its name once it is complete.

                  etcdctl --endpoints=10.0.0.1:2379 snapshot save backup.db""");
    Command status = new Command("status", "<filename>", "Verifies the checksum of a snapshot").taking(1);
    return Command.tool(
            "snapshot",
            "Saves a copy of a member's database",
            List.of(),
            new Command.Group("Available Commands:", save),
            Command.Group.hidden(status))
        .withDetails("Saves a copy of a member's database. Use `etcdutl snapshot` to inspect or restore the copy.");
  }

  private static Command member() {
    return Command.parent(
        "member",
        "Lists, adds and removes members of the cluster",
        new Command(
            "add", "<memberName> [options]", "Adds a member; start that member afterwards",
            Flag.text("peer-urls", "", "the member's peer URLs, separated by commas"),
            Flag.truth("learner", "add a learner, which has no vote until it is promoted")),
        new Command("remove", "<memberID>", "Removes a member"),
        new Command(
            "update", "<memberID> [options]", "Changes the peer URLs of a member",
            Flag.text("peer-urls", "", "the member's peer URLs, separated by commas")),
        new Command("promote", "<memberID>", "Promotes a learner to a voting member"),
        new Command(
                "list", "[options]", "Lists all members",
                Flag.text("consistency", "l", "l for linearizable, s for serializable (may be stale)")
                    .offering("l", "s"))
            .withDetails(
                """
                Lists all members. With -w simple, the columns are: ID, status, name, URLs for peers, \
                URLs for clients, whether it is a learner."""));
  }
}
