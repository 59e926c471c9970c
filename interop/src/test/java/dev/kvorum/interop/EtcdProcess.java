package dev.kvorum.interop;

import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// One running server on loopback ports of its own, with its data in a given directory.
///
/// [#start] returns once the server says that it is ready; [#restart] uses the same command line.
final class EtcdProcess implements AutoCloseable {
  static final String READY = "ready to serve client requests";
  private static final Duration START_LIMIT = Duration.ofMinutes(3); // a first start may have to build

  private final Path log;
  private final List<String> commandLine;
  private final String clientUrl;
  private Process process;

  private EtcdProcess(List<String> program, Path directory, String scheme, String... flags) throws IOException {
    clientUrl = scheme + "://127.0.0.1:" + Ports.reserve();
    int peerPort = Ports.reserve();
    log = directory.resolve("etcd-" + peerPort + ".log");
    String peerUrl = "http://127.0.0.1:" + peerPort;
    commandLine = new ArrayList<>(program);
    commandLine.addAll(
        List.of(
            "--name=m0",
            "--data-dir=" + directory.resolve("data"),
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--initial-cluster=m0=" + peerUrl));
    commandLine.addAll(List.of(flags));
    process = launch();
  }

  /// The command of the server under test.
  static List<String> server() {
    return List.of(Repository.server().toString());
  }

  /// The command of one of etcd's own programs.
  static List<String> real(String program) {
    return List.of(RealPrograms.directory().resolve(program).toString());
  }

  static EtcdProcess start(Path directory) throws IOException, InterruptedException {
    return awaited(new EtcdProcess(server(), directory, "http"));
  }

  /// One whose clients come over TLS.
  static EtcdProcess startTls(Path directory, String... flags) throws IOException, InterruptedException {
    return awaited(new EtcdProcess(server(), directory, "https", flags));
  }

  /// Starts the real etcd, without waiting for it. `flags` replace those of a lone member.
  static EtcdProcess launchReal(Path directory, List<String> flags) throws IOException {
    return new EtcdProcess(real("etcd"), directory, "http", flags.toArray(String[]::new));
  }

  /// Starts a program that takes etcd's flags, without waiting for it.
  static EtcdProcess launch(List<String> program, Path directory) throws IOException {
    return new EtcdProcess(program, directory, "http");
  }

  static EtcdProcess awaited(EtcdProcess etcd) throws IOException, InterruptedException {
    try {
      etcd.awaitReady();
    } catch (IOException e) {
      etcd.close();
      throw e;
    }
    return etcd;
  }

  /// The URL clients connect to.
  String endpoint() {
    return clientUrl;
  }

  /// Kills the process and starts it again.
  void restart() throws IOException, InterruptedException {
    close();
    process = launch();
    awaitReady();
  }

  /// Sends SIGTERM, waits for the end of the process, and returns its exit status.
  int terminate() throws InterruptedException {
    process.destroy();
    return process.waitFor();
  }

  /// @param name such as `STOP`
  void signal(String name) throws IOException, InterruptedException {
    if (new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor() != 0) {
      throw new IOException("the server has ended:\n" + output());
    }
  }

  private Process launch() throws IOException {
    Files.deleteIfExists(log);
    ProcessBuilder server = ServerVariables.applyTo(new ProcessBuilder(commandLine));
    return server.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  void awaitReady() throws IOException, InterruptedException {
    awaitOutput(READY);
  }

  /// @throws IOException with the output, if the process ends without having printed `text`
  void awaitOutput(String text) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    while (!output().contains(text)) {
      if (process.waitFor(20, TimeUnit.MILLISECONDS) && !output().contains(text)) {
        throw new IOException("the server ended with status " + process.exitValue() + ":\n" + output());
      }
      if (System.nanoTime() > deadline) {
        throw new IOException("the server is not ready:\n" + output());
      }
    }
  }

  String output() throws IOException {
    return Files.exists(log) ? Files.readString(log) : "";
  }

  /// Ends the process by SIGKILL and waits for its end.
  @Override
  public void close() {
    process.destroyForcibly();
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
