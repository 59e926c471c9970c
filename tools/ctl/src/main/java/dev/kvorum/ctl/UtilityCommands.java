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
        Command.parent("check", "Tries out how much a cluster can take", perf(), datascale()),
        makeMirror(),
        Program.COMPLETION,
        Program.HELP,
        Program.OPTIONS,
        new Command("version", "", "Tells which version of etcdctl this is"));
  }

  private static Command perf() {
    return new Command(
            "perf", "[options]", "Writes at a steady pace for a minute, and judges how that went",
            Flag.text("load", "s", "how much: s (small), m (medium), l (large) or xl (xLarge)")
                .offering("small", "medium", "large", "xLarge"),
            Flag.text("prefix", "/etcdctl-check-perf/", "under which keys it writes"),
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
        "datascale", "[options]", "Tells how much memory a server takes for many keys",
        Flag.text("load", "s", "how many keys: s (10,000), m (100,000), l (1,000,000) or xl (3,000,000)")
            .offering("small", "medium", "large", "xLarge"),
        Flag.text("prefix", "/etcdctl-check-datascale/", "under which keys it writes"),
        Flag.truth("auto-compact", "compact the history afterwards"),
        Flag.truth("auto-defrag", "defragment the members afterwards"));
  }

  private static Command makeMirror() {
    return new Command(
        "make-mirror", "[options] <destination>", "Copies keys to another cluster, and each change as it happens",
        Flag.text("prefix", "", "only keys that begin so"),
        Flag.number("rev", 0, "only changes from this revision on, not what was there before"),
        Flag.unsigned("max-txn-ops", 128, "how many changes the destination takes at once"),
        Flag.text("dest-prefix", "", "what stands in place of the prefix there"),
        Flag.truth("no-dest-prefix", "leave the prefix away there"),
        Flag.text("dest-cert", "", "this client's certificate for the destination, a PEM file"),
        Flag.text("dest-key", "", "the key of that certificate, a PEM file"),
        Flag.text("dest-cacert", "", "certificates of those who may vouch for the destination, a PEM file"),
        Flag.trueUnlessDenied("dest-insecure-transport", "speak without TLS where nothing else says otherwise"),
        Flag.text("dest-user", "", "name[:password] to log in with there; a password that is not given is asked for"),
        Flag.text("dest-password", "", "the password, if --dest-user has the name alone"));
  }

  static void version(Invocation call) {
    call.out().line("etcdctl version: " + ETCD_VERSION).line("API version: " + API_VERSION);
  }
}
