package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.env.Linux;
import dev.kvorum.env.Platform;
import java.util.ArrayList;
import java.util.List;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/// Lets a command that is interrupted (SIGINT, SIGTERM) give back what it holds, until this is closed.
///
/// As in Go, SIGHUP and SIGINT stay ignored if the caller ignored them, unless a command waits for SIGINT.
final class Interruption implements AutoCloseable {
  private static final List<String> SIGNALS = List.of("INT", "TERM");
  private static final List<String> HANGUP = Platform.IS_WINDOWS ? List.of() : List.of("HUP");

  private final List<String> names;
  private final List<SignalHandler> before = new ArrayList<>();

  /// Makes signals kill this process at once, as they kill a Go program. A shell leaves its loop only if the command
  /// has died of SIGINT, not if it exits with a status.
  static void killsThisProcess() {
    for (String name : HANGUP) {
      Signal.handle(new Signal(name), SignalHandler.SIG_DFL);
    }
    Signal.handle(new Signal("INT"), SignalHandler.SIG_DFL);
    handleEvenIfIgnored(new Signal("TERM"), SignalHandler.SIG_DFL);
  }

  /// The JVM refuses to handle one of these signals while it is ignored, as SIGINT is in a script's background job.
  private static SignalHandler handleEvenIfIgnored(Signal signal, SignalHandler handler) {
    SignalHandler before = Signal.handle(signal, handler);
    if (before == SignalHandler.SIG_IGN) {
      Linux.find().ifPresent(linux -> linux.restoreSignal(signal.getNumber()));
      Signal.handle(signal, handler);
    }
    return before;
  }

  private Interruption(List<String> names, SignalHandler handler, boolean evenIfIgnored) {
    this.names = names;
    for (String name : names) {
      Signal signal = new Signal(name);
      before.add(evenIfIgnored ? handleEvenIfIgnored(signal, handler) : Signal.handle(signal, handler));
    }
  }

  /// Makes a signal interrupt the calling thread instead of ending the process. A second signal also interrupts the
  /// clean-up.
  static Interruption reachesThisThread() {
    Thread worker = Thread.currentThread();
    return new Interruption(SIGNALS, signal -> worker.interrupt(), true);
  }

  /// Runs `lastWork` before the process ends, for threads that block where they cannot be interrupted.
  static Interruption delayedBy(Runnable lastWork) {
    return new Interruption(
        SIGNALS,
        signal -> {
          lastWork.run();
          Linux.find().ifPresent(linux -> linux.dieOf(signal.getNumber()));
          Runtime.getRuntime().halt(ExitStatus.INTERRUPTED);
        },
        false);
  }

  /// Runs `action` on SIGHUP instead of ending the process.
  static Interruption onHangup(Runnable action) {
    return new Interruption(HANGUP, signal -> action.run(), false);
  }

  @Override
  public void close() {
    for (int i = 0; i < names.size(); i++) {
      Signal.handle(new Signal(names.get(i)), before.get(i));
    }
  }
}
