package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Lock;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.env.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Runs the command of `lock NAME COMMAND`, and ends the command when the lock is lost.
///
/// SIGINT and SIGTERM end neither the command nor the lock, as in etcd: a signal from the terminal reaches the command,
/// too, and the command keeps the lock while it cleans up.
record CommandUnderLock(Etcd etcd, Lease lease, Lock lock) {
  private static final String KEY_VARIABLE = "ETCD_LOCK_KEY";
  private static final int HANGUP_STATUS = 128 + 1;
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

  /// @throws ToolException when the command fails, or when the lock was not held until the command's end
  void run(List<String> words) throws ToolException {
    CompletableFuture<Void> hangup = new CompletableFuture<>();
    try (Interruption _ = Interruption.onHangup(() -> hangup.complete(null))) {
      ChildProcess child = start(words);
      ProcessTree tree = new ProcessTree(child.pid(), KEY_VARIABLE + "=" + lock.key().text());
      CompletableFuture<Integer> status =
          CompletableFuture.supplyAsync(child::waitFor, Thread.ofPlatform().daemon().name("command")::start);
      CompletableFuture.anyOf(status, lock.lost(), hangup).join();
      if (!status.isDone() && hangup.isDone()) {
        throw end(tree, HANGUP_STATUS, "hangup");
      }
      if (!status.isDone() || !isStillHeld()) {
        throw end(tree, ExitStatus.ERROR, "lock lost while the command ran: " + whyLost());
      }
      ChildCommand.Ending ending = ChildCommand.Ending.of(status.join());
      if (ending.status() != 0) {
        throw new ToolException(ending.status(), ending.failure());
      }
    }
  }

  private ChildProcess start(List<String> words) throws ToolException {
    if (!lock.isHeld()) {
      throw new ToolException(ExitStatus.ERROR, "lock lost before the command started: " + whyLost());
    }
    try {
      return ChildCommand.start(
          words, Map.of(KEY_VARIABLE, lock.key().text(), "ETCD_LOCK_REV", Long.toString(lock.revision())));
    } catch (IOException e) {
      throw new ToolException(ExitStatus.ERROR, String.valueOf(e.getMessage()));
    }
  }

  /// Asks the cluster, because the event for a deleted key may still be on its way.
  private boolean isStillHeld() {
    Thread.interrupted(); // that signal was meant for the command
    if (!lock.isHeld()) {
      return false;
    }
    try {
      return etcd.keys().within(CHECK_TIMEOUT).run(Txn.when(lock.isMine())).succeeded();
    } catch (RequestException noAnswer) {
      return true; // the lease had not run out when the command ended
    }
  }

  private String whyLost() {
    return switch (lease.hold()) {
      case SURE -> "its key was deleted or its lease was revoked";
      case DOUBTFUL -> "its lease could not be renewed within " + lease.ttl().toSeconds() + "s";
      case LOST -> "its lease has expired or was revoked";
    };
  }

  private ToolException end(ProcessTree tree, int status, String why) {
    List<Long> left = tree.end();
    if (!left.isEmpty()) {
      lease.abandon(); // a revocation would pass the lock on while these processes run
    }
    return new ToolException(
        status, why + (left.isEmpty() ? "; the command has been ended" : "; cannot end the processes " + left));
  }
}
