package dev.kvorum.daemon;

import dev.kvorum.api.net.NameCache;
import dev.kvorum.daemon.log.Logs;
import dev.kvorum.daemon.systemd.InitDaemon;
import dev.kvorum.env.Linux;
import dev.kvorum.env.NativeText;
import dev.kvorum.node.BuildInfo;
import dev.kvorum.node.RestartRequiredException;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.DefaultHost;
import dev.kvorum.server.config.GatewayConfig;
import dev.kvorum.server.config.Note;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.server.config.Usage;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.debug.DebugPages;
import dev.kvorum.server.tls.ProcessTls;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One server process, from its command line to its exit status.
///
/// Status 0 after help, version or as pid 1; 1 when it cannot start or cannot go on, 2 for bad usage; killed by the
/// signal that stopped it otherwise.
public final class Main {
  private static final String PROGRAM_PROPERTY = "kvorum.program";
  private static final long STOP_MILLIS_MAX = 1_300;
  /// Less than a node waits for a stuck disk, after which its files would stay locked against the next start.
  private static final long RESTART_MILLIS_MAX = 20_000;

  private Main() {}

  public static void main(String[] words) {
    System.setProperty(DebugPages.MAIN_CLASS_PROPERTY, Main.class.getName());
    run(NativeText.words(words)).endProcess();
  }

  /// How the process is to end: of the signal that stopped it, if there was one.
  record Ending(int status, Signals.@Nullable Cause signal) {
    Ending(int status) {
      this(status, null);
    }

    void endProcess() {
      if (signal != null) {
        Signals.dieOf(signal);
      }
      // no shutdown hook of ours has anything left to do
      Runtime.getRuntime().halt(status);
    }
  }

  /// Everything but the end of the process.
  static Ending run(List<String> words) {
    NameCache.forgetSoon();
    ProcessTls.configure();
    NativeCryptography.install();
    String program = System.getProperty(PROGRAM_PROPERTY, "etcd");
    return switch (Arguments.read(program, words, NativeText.variables(), DefaultHost::ofDefaultRoute)) {
      case StartRequest.Help() -> new Ending(help());
      case StartRequest.Version() -> new Ending(print(System.out, BuildInfo.lines()));
      case StartRequest.BadUsage(String line) -> {
        print(System.err, line + "\n" + Usage.howToCall());
        yield new Ending(2);
      }
      case StartRequest.Forward(GatewayConfig config) ->
          ProxyProcess.run(words, (loops, connections) -> ProxyProcess.gateway(config, loops, connections));
      case StartRequest.Mediate(ProxyConfig config) ->
          ProxyProcess.run(words, (loops, connections) -> ProxyProcess.proxy(config, loops, connections));
      case StartRequest.Refused refused -> new Ending(refuse(refused));
      case StartRequest.Serve(ServerConfig config, List<Note> notes) -> {
        Ending end = serve(config, notes);
        Logs.stop();
        yield end;
      }
    };
  }

  private static int help() {
    print(System.err, Usage.howToCall());
    return print(System.out, Usage.flags());
  }

  private static int print(PrintStream to, String text) {
    to.write(text.getBytes(StandardCharsets.UTF_8), 0, text.getBytes(StandardCharsets.UTF_8).length);
    to.flush();
    return 0;
  }

  private static int refuse(StartRequest.Refused refused) {
    if (!refused.line().isEmpty()) {
      print(refused.exitCode() == 0 ? System.out : System.err, refused.line() + "\n");
    }
    Logs.startDefault();
    Logs.write(refused.notes());
    Logs.stop();
    return refused.exitCode();
  }

  private static Ending serve(ServerConfig config, List<Note> notes) {
    Signals signals = Signals.catching(Main::endStart);
    try {
      Logs.start(config.logging());
    } catch (ValueException e) {
      Logs.write(notes);
      logger().atWarn().addKeyValue("error", e.getMessage()).log("failed to verify flags");
      return new Ending(1);
    }
    Logs.write(notes);
    warnIfPortable();
    StartupCache.warnIfUnused();
    try {
      Descriptors.requireEnough();
      ServerConfig located = FallbackDataDirectory.apply(config);
      Ending ending = serveUntilToldToStop(located, signals, true);
      while (ending == null) {
        ending = serveUntilToldToStop(located, signals, false);
      }
      return ending;
    } catch (IOException e) {
      return failStart(e);
    } catch (Error e) {
      // out of threads, or a class is missing: a half-started server would hold its ports and directory without serving
      Logs.fatal(logger(), e).log("cannot go on");
      return new Ending(1);
    }
  }

  private static void warnIfPortable() {
    if (Linux.find().isEmpty()) {
      logger()
          .atWarn()
          .addKeyValue("os", System.getProperty("os.name"))
          .addKeyValue("arch", System.getProperty("os.arch"))
          .addKeyValue("hint", "production needs Linux on amd64 or arm64, and the classes of env-linux")
          .log("running on the portable disk; this platform is for development only");
    }
  }

  /// @return null if the server has stopped because self-healing needs another start
  private static @Nullable Ending serveUntilToldToStop(ServerConfig config, Signals signals, boolean isFirstStart) {
    CompletableFuture<Void> restart = new CompletableFuture<>();
    EtcdServer.OnHalt onHalt =
        (what, cause) -> {
          if (cause instanceof RestartRequiredException) {
            restart.complete(null);
          } else {
            Logs.die(logger(), what, cause);
          }
        };
    EtcdServer server;
    try {
      server = EtcdServer.start(config, onHalt);
    } catch (IOException | RuntimeException e) {
      return failStart(e);
    }
    signals.started();
    if (isFirstStart) {
      HeapTrimmer.start();
      Descriptors.watch();
      Linux.find().ifPresent(CompilerThreads::lengthenTimeSlices);
    }
    // a member alone in its cluster may wait for ready forever: a signal must reach it then, too
    CompletableFuture<Object> end = CompletableFuture.anyOf(signals.came(), server.whenRemoved(), restart);
    // a member that halts before it is ready ends the process in Logs.die()
    CompletableFuture.anyOf(server.whenReady().exceptionallyCompose(halted -> new CompletableFuture<>()), end).join();
    if (!end.isDone()) {
      try {
        server.serveClients();
        InitDaemon.notifyReady();
      } catch (IOException | RuntimeException e) {
        Logs.fatal(logger(), e).log("listener failed");
        return stop(server, new Ending(1));
      }
    }
    end.join();
    Signals.Cause cause = signals.came().getNow(null);
    if (cause != null) {
      tellOf(cause);
    } else if (restart.isDone()) {
      signals.restarting();
      stopInTime(server, new Ending(1), RESTART_MILLIS_MAX, () -> {});
      return null;
    }
    return stop(server, new Ending(0, cause));
  }

  /// etcd has this message for every start that fails.
  private static Ending failStart(Exception cause) {
    Logs.fatal(logger(), cause).log("discovery failed");
    return new Ending(1);
  }

  private static Ending stop(EtcdServer server, Ending ending) {
    stopInTime(server, ending, STOP_MILLIS_MAX, Logs::stop);
    return ending;
  }

  /// Ends the process if stopping the server and running `last` takes more than `millis` after the handover.
  private static void stopInTime(EtcdServer server, Ending ending, long millis, Runnable last) {
    List<Thread> deadlines = new ArrayList<>();
    deadlines.add(endInTime(ending, TimeUnit.NANOSECONDS.toMillis(server.waitNanosMax()) + millis));
    server.stop(() -> deadlines.add(endInTime(ending, millis)));
    last.run();
    deadlines.forEach(Thread::interrupt);
  }

  /// A start may read for minutes, or wait for another process: nothing in it needs an orderly end.
  private static void endStart(Signals.Cause cause) {
    tellOf(cause);
    Logs.stop();
    Signals.dieOf(cause);
  }

  private static void tellOf(Signals.Cause cause) {
    logger().atInfo().addKeyValue("signal", cause.logName()).log("received signal; shutting down");
  }

  /// Limits the time of a clean stop, as a supervisor would. Acknowledged writes are already on disk.
  private static Thread endInTime(Ending ending, long millis) {
    Thread deadline =
        new Thread(
            () -> {
              try {
                Thread.sleep(millis);
              } catch (InterruptedException woken) {
                return;
              }
              logger().warn("stopping takes too long; ending without the rest");
              Logs.stop();
              ending.endProcess();
            },
            "stop-deadline");
    deadline.setDaemon(true);
    deadline.start();
    return deadline;
  }

  private static Logger logger() {
    return LoggerFactory.getLogger(Main.class);
  }
}
