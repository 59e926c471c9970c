package dev.kvorum.ctl;

import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.Terminal;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.util.Timer;
import java.util.TimerTask;

/// `make-mirror`: copies keys to another cluster until it is interrupted, and tells every half a minute how many.
final class MakeMirrorCommand {
  private static final long REPORT_MILLIS = 30_000;

  private MakeMirrorCommand() {}

  static void run(Invocation call) throws ToolException, IOException {
    if (call.words().size() != 1) {
      throw new ArgumentsException("make-mirror takes one destination argument");
    }
    if (call.truth("no-dest-prefix") && !call.text("dest-prefix").isEmpty()) {
      throw new ArgumentsException(
          "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
    }
    try (Session source = Session.open(call);
        Session target = source.toDestination(call)) {
      Recipe.perform(source, from -> Recipe.perform(target, to -> copy(call, from, to)));
    }
  }

  private static void copy(Invocation call, Etcd from, Etcd to) throws InterruptedException {
    String prefix = call.text("prefix");
    String targetPrefix = call.truth("no-dest-prefix") ? "" : call.text("dest-prefix");
    if (targetPrefix.isEmpty() && !call.truth("no-dest-prefix")) {
      targetPrefix = prefix;
    }
    int operationsMax = (int) Math.min(Integer.MAX_VALUE, call.number("max-txn-ops") & Long.MAX_VALUE);
    Mirror mirror = new Mirror(from, to, bytes(prefix), bytes(targetPrefix), operationsMax);
    Timer timer = tellNowAndThen(call.terminal(), mirror);
    try (Progress _ = Progress.show(call.terminal(), () -> "copied " + mirror.copied() + " changes")) {
      long revision = call.number("rev");
      mirror.follow(revision > 1 ? revision : mirror.copyPresent() + 1);
    } finally {
      timer.cancel();
    }
  }

  private static Bytes bytes(String text) {
    return Bytes.of(NativeText.encode(text));
  }

  private static Timer tellNowAndThen(Terminal terminal, Mirror mirror) {
    Timer timer = new Timer(true);
    timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            terminal.out().line(Long.toString(mirror.copied())).flush();
          }
        },
        REPORT_MILLIS,
        REPORT_MILLIS);
    return timer;
  }
}
