package dev.kvorum.daemon;

import dev.kvorum.env.Linux;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/// What signals mean to a server: some ask it to stop, of which the first counts; those that a Go program takes no
/// notice of are ignored; the rest keep what the JVM makes of them.
///
/// The launcher ignores the latter from its first line on, and the real-time ones, which the JDK has no names for.
final class Signals {
  /// A signal that asks for an end, by the name operators' logs know.
  enum Cause {
    HANGUP("HUP", "hangup"),
    INTERRUPT("INT", "interrupt"),
    TERMINATE("TERM", "terminated");

    private final String shortName;
    private final String logName;

    Cause(String shortName, String logName) {
      this.shortName = shortName;
      this.logName = logName;
    }

    String logName() {
      return logName;
    }
  }

  /// Sent by log rotation and by operators who hope for a dump. SIGUSR2, SIGPIPE and SIGXFSZ are the JVM's, which lives
  /// through them.
  private static final List<String> IGNORED = List.of("USR1", "ALRM", "VTALRM", "PROF", "XCPU", "IO", "PWR");

  private final CompletableFuture<Cause> first = new CompletableFuture<>();
  private final Consumer<Cause> whileStarting;
  private volatile boolean starting = true;

  private Signals(Consumer<Cause> whileStarting) {
    this.whileStarting = whileStarting;
  }

  /// Takes the signals from the JVM, whose own way of stopping would tear threads down under us.
  ///
  /// @param whileStarting hears of a signal that comes before [#started], on a thread of its own
  static Signals catching(Consumer<Cause> whileStarting) {
    Signals signals = new Signals(whileStarting);
    for (Cause cause : Cause.values()) {
      Signal signal = named(cause.shortName);
      if (signal == null) {
        continue;
      }
      SignalHandler handler = ignored -> signals.come(cause);
      boolean wasIgnored = Signal.handle(signal, handler) == SignalHandler.SIG_IGN;
      // Whoever started us may have left it ignored, and the JVM respects that. Shells do so to SIGINT behind "&", which
      // is not meant for us; nohup does it to SIGHUP, which is.
      if (wasIgnored && cause != Cause.HANGUP) {
        Linux.find().ifPresent(linux -> linux.restoreSignal(signal.getNumber()));
        Signal.handle(signal, handler);
      }
    }
    for (String name : IGNORED) {
      Signal signal = named(name);
      if (signal != null) {
        ignoreUnlessHandled(signal);
      }
    }
    return signals;
  }

  /// A profiler that the JVM has loaded as an agent keeps its handler of SIGPROF.
  private static void ignoreUnlessHandled(Signal signal) {
    SignalHandler before = Signal.handle(signal, SignalHandler.SIG_IGN);
    if (before != SignalHandler.SIG_DFL) {
      Signal.handle(signal, before);
    }
  }

  /// Null if this system has no such signal. macOS lacks SIGPWR, and Windows has few signals.
  private static @Nullable Signal named(String name) {
    try {
      return new Signal(name);
    } catch (IllegalArgumentException unknown) {
      return null;
    }
  }

  private void come(Cause cause) {
    if (starting) {
      whileStarting.accept(cause);
    }
    first.complete(cause);
  }

  /// From now on there is something to stop.
  void started() {
    starting = false;
  }

  /// The server has stopped in order to start again.
  void restarting() {
    starting = true;
    if (first.isDone()) {
      whileStarting.accept(first.join());
    }
  }

  /// Completes when the first signal came.
  CompletableFuture<Cause> came() {
    return first;
  }

  /// Ends the process as the signal would have, so that whoever started it sees how it died. As pid 1, which signals do
  /// not kill, it exits with 0. Without [Linux], it exits with the status that a shell shows for the signal. Does not
  /// return.
  static void dieOf(Cause cause) {
    Runtime runtime = Runtime.getRuntime();
    if (ProcessHandle.current().pid() == 1) {
      runtime.halt(0);
    }
    Signal signal = new Signal(cause.shortName);
    Linux.find().ifPresent(linux -> linux.dieOf(signal.getNumber()));
    runtime.halt(128 + signal.getNumber());
  }
}
