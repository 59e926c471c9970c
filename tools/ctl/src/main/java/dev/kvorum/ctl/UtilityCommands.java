package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Program;

/// What helps with the tool itself.
final class UtilityCommands {
  /// The etcd whose command lines and output these are.
  private static final String ETCD_VERSION = "3.7.5";

  private static final String API_VERSION = "3.7";

  private UtilityCommands() {}

  static Command.Group group() {
    return new Command.Group(
        "Utility commands",
        Command.parent("check", "Tests the performance and memory use of a cluster", perf(), datascale()),
        makeMirror(),
        Program.COMPLETION,
        Program.HELP,
        Program.OPTIONS,
        new Command("version", "", "Shows the version"));
  }

  private static Command perf() {
    return new Command(
            "perf", "[options]", "Writes at a fixed rate for a minute, and checks throughput and latency",
            Flag.text("load", "s", "the load: s (small), m (medium), l (large) or xl (xLarge)")
                .offering("small", "medium", "large", "xLarge"),
            Flag.text("prefix", "/etcdctl-check-perf/", "the prefix of the test keys"),
            Flag.truth("auto-compact", "compact the history afterwards"),
            Flag.truth("auto-defrag", "defragment the members afterwards"))
        .withDetails(
            """
            Writes 150 (s), 1,000 (m), 8,000 (l) or 15,000 (xl) keys in a second, for a minute, and deletes them \
            again. It passes if at least nine tenths were written in time, none took longer than 0.5 s, and the \
            standard deviation is below 0.1 s.""");
  }

  private static Command datascale() {
    return new Command(
        "datascale", "[options]", "Shows how much memory a server takes for many keys",
        Flag.text("load", "s", "how many keys: s (10,000), m (100,000), l (1,000,000) or xl (3,000,000)")
            .offering("small", "medium", "large", "xLarge"),
        Flag.text("prefix", "/etcdctl-check-datascale/", "the prefix of the test keys"),
        Flag.truth("auto-compact", "compact the history afterwards"),
        Flag.truth("auto-defrag", "defragment the members afterwards"));
  }

  private static Command makeMirror() {
    return new Command(
        "make-mirror", "[options] <destination>", "Copies keys to another cluster, and each change as it happens",
        Flag.text("prefix", "", "only keys with this prefix"),
        Flag.number("rev", 0, "only changes from this revision on, without the initial copy"),
        Flag.unsigned("max-txn-ops", 128, "the largest number of operations in a transaction at the destination"),
        Flag.text("dest-prefix", "", "the prefix that replaces --prefix at the destination"),
        Flag.truth("no-dest-prefix", "remove --prefix from the keys at the destination"),
        Flag.text("dest-cert", "", "this client's certificate for the destination, a PEM file"),
        Flag.text("dest-key", "", "the private key of the client certificate, a PEM file"),
        Flag.text("dest-cacert", "", "the certificate authorities of the destination, a PEM file"),
        Flag.trueUnlessDenied("dest-insecure-transport", "use no TLS, unless a certificate or https is given"),
        Flag.text("dest-user", "", "name[:password] for the destination; prompts for a missing password"),
        Flag.text("dest-password", "", "the password, if --dest-user has the name alone"));
  }

  static void version(Invocation call) {
    call.out().line("etcdctl version: " + ETCD_VERSION).line("API version: " + API_VERSION);
  }
}
