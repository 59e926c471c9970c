package dev.kvorum.daemon;

import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.StartRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sun.misc.Signal;

/// Runs three short server sessions to train the JVM's start-up cache: the loaded classes and the hot methods.
/// Code that is not run here costs each start tenths of a second, and the first clients seconds.
///
/// The server starts as in [Main]: alone on an empty directory, alone on the resulting data, and as one of three
/// members with mutual TLS, which covers elections and peer traffic. The other two members run in this process. The
/// clients ([TrainingClients]) run in a separate process, so that their code stays out of the cache. The caller removes
/// the temporary directory.
final class Training {
  private static final String ANY_PORT = "http://127.0.0.1:0";
  private static final Pattern SERVING =
      Pattern.compile("serving client traffic.*\"address\":\"127\\.0\\.0\\.1:(\\d+)\"");
  private static final Pattern STARTING = Pattern.compile("starting an etcd server");

  /// Silences the clients, whose libraries would log every frame.
  private static final String SILENT = "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider";

  /// Given by name, because loading the class would put the classes of grpc-java that it uses into the cache.
  private static final String CLIENTS_CLASS = "dev.kvorum.daemon.TrainingClients";

  private static final int MEMBERS = 3;
  private static final long START_MILLIS_MAX = 60_000;
  private static final long CLIENTS_SECONDS_MAX = 400;

  private final Path directory;
  private final Path certificates;

  /// Keeps the sockets of [#reservePeerUrls] open until this JVM ends.
  private final List<Socket> reservations = new ArrayList<>();

  private Training(Path directory, Path certificates) {
    this.directory = directory;
    this.certificates = certificates;
  }

  /// @param words the directory with `root.crt`, and with the certificates and keys `ec` and `rsa` below that CA
  public static void main(String[] words) throws Exception {
    Training training = new Training(Files.createTempDirectory("kvorum-training"), Path.of(words[0]));
    training.liveAlone("first", true);
    // a cold member under load is slow, and says so
    training.liveAlone(
        "second", false, "--warning-unary-request-duration=1ns", "--warning-apply-duration=1ns", "--snapshot-count=10");
    training.liveAmongOthers();
    System.exit(0);
  }

  /// @param busy whether the clients stay for a moment
  /// @param more flags
  private void liveAlone(String life, boolean busy, String... more) throws Exception {
    Path log = directory.resolve(life + ".log");
    List<String> flags = new ArrayList<>(flags("alone", ANY_PORT, "alone=" + ANY_PORT, log));
    flags.addAll(List.of(more));
    live(flags, () -> ask(log, busy, ""));
  }

  /// The other members start once this one's logging is set up. They stop last, so that this member transfers its
  /// leadership.
  private void liveAmongOthers() throws Exception {
    List<String> urls = reservePeerUrls();
    StringJoiner founders = new StringJoiner(",");
    for (int i = 0; i < MEMBERS; i++) {
      founders.add("member-" + i + "=" + urls.get(i));
    }
    Path log = directory.resolve("third.log");
    List<EtcdServer> others = new CopyOnWriteArrayList<>();
    live(
        tlsFlags("member-0", urls.getFirst(), founders.toString(), log),
        () -> {
          awaitLine(log, STARTING);
          for (int i = 1; i < MEMBERS; i++) {
            others.add(start(tlsFlags("member-" + i, urls.get(i), founders.toString(), log)));
          }
          ask(log, true, certificates.toString());
        });
    others.forEach(EtcdServer::stop);
  }

  private static EtcdServer start(List<String> flags) throws IOException {
    if (Arguments.read("etcd", flags, Map.of(), () -> "") instanceof StartRequest.Serve serve) {
      return EtcdServer.start(
          serve.config(),
          (what, cause) -> {
            throw new IllegalStateException(what, cause);
          });
    }
    throw new IllegalStateException("these flags do not start a server: " + flags);
  }

  /// Each port is held by a socket that is bound and does not listen. Linux gives such a port to no other socket that
  /// asks for a free port. A member can still listen on the port, because both sockets have `SO_REUSEADDR`.
  private List<String> reservePeerUrls() throws IOException {
    List<String> urls = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      Socket socket = new Socket();
      reservations.add(socket);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      socket.setReuseAddress(true); // after the bind, so that the kernel picks a port that no other socket shares
      urls.add("https://127.0.0.1:" + socket.getLocalPort());
    }
    return urls;
  }

  private List<String> tlsFlags(String name, String peerUrl, String founders, Path log) {
    List<String> flags = new ArrayList<>(flags(name, peerUrl, founders, log));
    for (String prefix : List.of("--", "--peer-")) {
      flags.add(prefix + "cert-file=" + certificates.resolve("rsa.crt"));
      flags.add(prefix + "key-file=" + certificates.resolve("rsa.key"));
      flags.add(prefix + "trusted-ca-file=" + certificates.resolve("root.crt"));
      flags.add(prefix + "client-cert-auth");
    }
    return flags;
  }

  /// Clients have the scheme of peers.
  private List<String> flags(String name, String peerUrl, String founders, Path log) {
    String clientUrl = peerUrl.replaceFirst("\\d+$", "0");
    return List.of(
        "--name=" + name, "--data-dir=" + directory.resolve(name), "--listen-client-urls=" + clientUrl,
        "--advertise-client-urls=" + clientUrl, "--listen-peer-urls=" + peerUrl,
        "--initial-advertise-peer-urls=" + peerUrl, "--initial-cluster=" + founders, "--log-outputs=stderr," + log);
  }

  /// What goes on beside the server, and ends it.
  @FunctionalInterface
  private interface Company {
    void keep() throws IOException, InterruptedException;
  }

  private static void live(List<String> flags, Company company) throws Exception {
    FutureTask<Void> beside =
        new FutureTask<>(
            () -> {
              try {
                company.keep();
              } finally {
                Signal.raise(new Signal("TERM"));
              }
              return null;
            });
    new Thread(beside, "company").start();
    Main.run(flags);
    beside.get();
  }

  /// @param certificates empty for no TLS
  private static void ask(Path log, boolean busy, String certificates) throws IOException, InterruptedException {
    String port = awaitLine(log, SERVING).group(1);
    Process clients =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", SILENT, "-cp", System.getProperty("java.class.path"),
                CLIENTS_CLASS, port, Boolean.toString(busy), certificates)
            .inheritIO()
            .start();
    if (!clients.waitFor(CLIENTS_SECONDS_MAX, TimeUnit.SECONDS)) {
      clients.destroyForcibly();
      throw new IllegalStateException("the clients do not end");
    }
    if (clients.exitValue() != 0) {
      throw new IllegalStateException("the clients ended with status " + clients.exitValue());
    }
  }

  private static Matcher awaitLine(Path log, Pattern line) throws IOException, InterruptedException {
    for (long waited = 0; waited < START_MILLIS_MAX; waited += 10) {
      Matcher found = line.matcher(Files.exists(log) ? Files.readString(log) : "");
      if (found.find()) {
        return found;
      }
      Thread.sleep(10);
    }
    throw new IllegalStateException("the log never said " + line);
  }
}
