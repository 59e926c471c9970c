package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import java.util.List;

/// The flags and the help of the commands that describe a cluster. etcd's `etcdctl` does not have them.
final class InspectionCommands {
  private InspectionCommands() {}

  static Command.Group group() {
    return Command.Group.unabbreviated("Inspection commands", DoctorCommand.command(), du(), top());
  }

  private static Command du() {
    return new Command(
            "du", "[options] [prefix]", "Shows the keys and bytes under each prefix, the largest first",
            Flag.number("depth", 1, "how many levels to list; 0 for only the total").withLetter('d'),
            Flag.text("sort", "bytes", "sort by bytes, keys or name").offering("bytes", "keys", "name"),
            Flag.number("limit", 20, "the rows for each prefix; one more row has the rest"),
            Flag.text("delimiter", "/", "the byte that ends the name of a level"))
        .withDetails(
            """
            Shows the keys and bytes under each prefix, the largest first. It needs a Kvorum member.

            LIVE is the size of the current keys and values. HISTORY is the size of older versions and
            deletions, which a compaction removes. Only keys that the user may read are counted.""");
  }

  private static Command top() {
    return new Command(
            "top", "[options]", "Shows the busiest prefixes, clients and methods, and the slowest requests",
            Flag.durationWithDays("window", "1m0s", "how far to look back; at most 5m"),
            Flag.text("sort", "requests", "sort by requests, bytes or time").offering("requests", "bytes", "time"),
            Flag.number("limit", 10, "the rows of each list; fewer if the terminal has no room"),
            Flag.text("member", "", "only the requests to the member with this ID (hexadecimal)"),
            Flag.durationWithDays("interval", "2s", "the time between two refreshes"),
            Flag.truth("once", "print once, also on a terminal"))
        .taking(0)
        .withDetails(
            """
            Shows the busiest prefixes, clients and methods, and the slowest requests, of all members.
            It needs a Kvorum member, and the root role if authentication is enabled.

            On a terminal it refreshes until Ctrl-C. Otherwise, and with -w json, it prints once.""");
  }

  static int number(Invocation call, String flag, int min, int max) throws ToolException {
    long value = call.number(flag);
    if (value < min || value > max) {
      throw new ArgumentsException("--" + flag + " must be between " + min + " and " + max);
    }
    return (int) value;
  }

  /// The index of the value of `--sort` in `orders`.
  static int order(Invocation call, String... orders) throws ToolException {
    int index = List.of(orders).indexOf(call.text("sort"));
    if (index < 0) {
      throw new ArgumentsException("--sort must be one of " + String.join(", ", orders));
    }
    return index;
  }

  /// @throws ToolException unless the format is `json` or `simple`
  static void requireFormat(Display display) throws ToolException {
    if (display.format() != Display.Format.JSON && display.format() != Display.Format.SIMPLE) {
      throw display.unsupported();
    }
  }
}
