package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import java.util.List;

/// The definitions of the cluster maintenance commands.
final class MaintenanceCommands {
  private static final Flag CLUSTER = Flag.truth("cluster", "ask all members that the cluster has");

  private MaintenanceCommands() {}

  static Command.Group group() {
    return new Command.Group(
        "Cluster maintenance commands",
        Command.parent(
            "alarm",
            "Lists and ends alarms, which keep a cluster from taking writes",
            new Command("disarm", "", "Ends all alarms"),
            new Command("list", "", "Lists all alarms")),
        new Command("defrag", "[options]", "Has members give back the free space of their files", CLUSTER),
        Command.parent(
            "downgrade",
            "Prepares a cluster for members of the version before",
            new Command("validate", "<TARGET_VERSION>", "Tells whether the cluster could go to that version"),
            new Command("enable", "<TARGET_VERSION>", "Lets members of that version in, one after the other"),
            new Command("cancel", "", "Leaves the cluster at its version")),
        Command.parent(
                "endpoint",
                "Tells how members do, each asked by itself",
                new Command("health", "[options]", "Tells whether each member can read a key, and how fast", CLUSTER),
                new Command("status", "[options]", "Tells each member's version, size, leader and raft term", CLUSTER)
                    .withDetails(
                        """
                        Tells how each member stands. With -w simple these are, separated by commas: endpoint, ID, \
                        version, storage version, size of the db, what of it is in use, percentage not in use, quota, \
                        whether it leads, whether it is a learner, raft term, raft index, applied index, errors, \
                        version of a downgrade, whether one is on."""),
                new Command(
                    "hashkv", "[options]", "Tells a hash of each member's keys, which should be the same", CLUSTER,
                    Flag.number("rev", 0, "hash the history up to this revision, not to the newest")))
            .withFlags(CLUSTER),
        member(),
        new Command("move-leader", "<transferee-member-id>", "Has the leader hand over to another member"),
        snapshot());
  }

  private static Command snapshot() {
    Command save =
        new Command("save", "<filename>", "Saves a member's database to a file")
            .withDetails(
                """
                Saves a member's database to a file, from which `etcdutl snapshot restore` makes a new cluster. \
                The file appears under its name once it is whole.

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
            "add", "<memberName> [options]", "Adds a member, which is to be started then",
            Flag.text("peer-urls", "", "where the others reach it, separated by commas"),
            Flag.truth("learner", "without a vote, until it is promoted")),
        new Command("remove", "<memberID>", "Removes a member"),
        new Command(
            "update", "<memberID> [options]", "Gives a member other URLs for its peers",
            Flag.text("peer-urls", "", "where the others reach it, separated by commas")),
        new Command("promote", "<memberID>", "Gives a learner its vote"),
        new Command(
                "list", "[options]", "Lists all members",
                Flag.text("consistency", "l", "l for the newest list, s for the one the member asked has")
                    .offering("l", "s"))
            .withDetails(
                """
                Lists all members. With -w simple these are, separated by commas: ID, status, name, URLs for peers, \
                URLs for clients, whether it is a learner."""));
  }
}
