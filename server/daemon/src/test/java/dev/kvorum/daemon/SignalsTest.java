package dev.kvorum.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Linux;
import dev.kvorum.env.linux.Posix;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import sun.misc.Signal;

/// Sends signals to a process of its own.
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs GNU env and the signals of Linux")
class SignalsTest {
  /// The shell command that ignores these signals.
  private static final String IGNORING = "trap '' HUP INT TERM; ";

  /// What is signalled. Its lines: `here`, then what it hears, and when.
  static final class Server {
    public static void main(String[] words) {
      if (words[0].equals("profiled")) {
        Signal.handle(new Signal("PROF"), signal -> System.out.println("sample"));
      }
      Signals signals = Signals.catching(cause -> end("at the start", cause));
      if (words[0].equals("started")) {
        signals.started();
      }
      System.out.println("here");
      end("at work", signals.came().join());
    }

    private static void end(String when, Signals.Cause cause) {
      System.out.println(cause.logName() + " " + when);
      Signals.dieOf(cause);
    }
  }

  private record Running(Process process, BufferedReader output) implements AutoCloseable {
    static Running of(String shellBefore, String phase) throws IOException {
      Path java = Path.of(System.getProperty("java.home"), "bin", "java");
      // the parent process may ignore some signals, as nohup does
      List<String> words = new ArrayList<>(List.of("env", "--default-signal"));
      words.addAll(List.of("sh", "-c", shellBefore + "exec \"$@\"", "sh", java.toString()));
      words.addAll(
          List.of(
              "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xlog:disable", "--enable-native-access=ALL-UNNAMED",
              "-cp", classPath(Signals.class, Posix.class, Linux.class, Server.class),
              Server.class.getName(), phase));
      Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
      Running running = new Running(process, process.inputReader());
      assertThat(running.output.readLine()).isEqualTo("here");
      return running;
    }

    private static String classPath(Class<?>... types) {
      return Stream.of(types)
          .map(type -> URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()).getPath())
          .collect(Collectors.joining(File.pathSeparator));
    }

    void send(String signal) throws IOException, InterruptedException {
      Process kill = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid()).start();
      assertThat(kill.waitFor()).as("kill -%s", signal).isZero();
    }

    int status() throws InterruptedException {
      assertThat(process.waitFor(20, TimeUnit.SECONDS)).as("ended").isTrue();
      return process.exitValue();
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }

  @Test
  void signalsThatEtcdTakesNoNoticeOfEndNothing() throws Exception {
    try (Running server = Running.of("", "started")) {
      for (String signal :
          List.of(
              "USR1", "USR2", "PIPE", "ALRM", "CHLD", "CONT", "URG", "XCPU", "XFSZ", "VTALRM", "PROF", "WINCH", "IO",
              "PWR")) {
        server.send(signal);
      }
      server.send("TERM");
      assertThat(server.output.readLine()).isEqualTo("terminated at work");
      assertThat(server.status()).as("dead of SIGTERM").isEqualTo(128 + 15);
    }
  }

  @Test
  void aProfilerKeepsItsSignal() throws Exception {
    try (Running server = Running.of("", "profiled")) {
      server.send("PROF");
      assertThat(server.output.readLine()).isEqualTo("sample");
    }
  }

  @Test
  void aClosedTerminalAsksToStop() throws Exception {
    try (Running server = Running.of("", "started")) {
      server.send("HUP");
      assertThat(server.output.readLine()).isEqualTo("hangup at work");
      assertThat(server.status()).isEqualTo(128 + 1);
    }
  }

  @Test
  void aSignalDuringTheStartEndsIt() throws Exception {
    try (Running server = Running.of("", "starting")) {
      server.send("INT");
      assertThat(server.output.readLine()).isEqualTo("interrupt at the start");
      assertThat(server.status()).isEqualTo(128 + 2);
    }
  }

  @Test
  void interruptsAreHeardThoughAShellIgnoredThemAndHangupsAreNot() throws Exception {
    try (Running server = Running.of(IGNORING, "started")) {
      server.send("HUP");
      server.send("INT");
      assertThat(server.output.readLine()).isEqualTo("interrupt at work");
      assertThat(server.status()).isEqualTo(128 + 2);
    }
  }
}
