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
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sun.misc.Signal;

/// Runs five short server sessions to train the JVM's start-up cache: the loaded classes and the frequent methods.
/// Code that is not run here costs each start tenths of a second, and a member compiles it late and with profiling.
///
/// The server starts as in [Main]: alone on an empty directory, and alone on the resulting data. Then it is one of
/// three members, which covers elections and peer traffic: under light load, idle, and under heavy load with mutual
/// TLS. The other two members run in this process. The clients ([TrainingClients]) run in a separate process, so that
/// their code stays out of the cache. The caller removes the temporary directory.
final class Training {
  private static final String ANY_PORT = "http://127.0.0.1:0";
  private static final Pattern SERVING =
      Pattern.compile("serving client traffic.*\"address\":\"127\\.0\\.0\\.1:(\\d+)\"");
  private static final Pattern STARTING = Pattern.compile("starting an etcd server");

  /// Silences the clients, whose libraries would log every frame.
  private static final String SILENT = "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider";

  /// Given by name, because loading the class would put the classes of grpc-java that it uses into the cache.
  private static final String CLIENTS_CLASS = "dev.kvorum.daemon.TrainingClients";

  /// Lets the background checks run within a short session, and commits each write alone, as a quiet member does.
  private static final List<String> FREQUENT_JOBS =
      List.of("--scrub-bytes-per-second=134217728", "--hash-compare-interval=1s", "--backend-batch-interval=1ms");

  /// With these, the work of each tick and each round passes the thresholds of `dist/pack` within [#IDLE_MILLIS].
  /// With shorter ticks, or with syncs, a busy machine would have elections and HTTP questions between the members all
  /// the time, and those rare paths would count as frequent.
  private static final List<String> SHORT_TICKS =
      List.of("--heartbeat-interval=5", "--election-timeout=50", "--unsafe-no-fsync");

  private static final long IDLE_MILLIS = 12_000;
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
    training.liveAmongOthers("plain", "http", FREQUENT_JOBS, ports -> ask(ports, false, ""));
    training.liveAmongOthers("idle", "http", SHORT_TICKS, ports -> Thread.sleep(IDLE_MILLIS));
    training.liveAmongOthers("tls", "https", training.tlsFlags(), ports -> ask(ports, true, words[0]));
    System.exit(0);
  }

  /// @param busy whether the clients stay for a moment
  /// @param more flags
  private void liveAlone(String life, boolean busy, String... more) throws Exception {
    Path log = directory.resolve(life + ".log");
    List<String> flags = new ArrayList<>(flags("alone", ANY_PORT, "alone=" + ANY_PORT, log));
    flags.addAll(List.of(more));
    live(flags, () -> ask(List.of(awaitLine(log, SERVING).group(1)), busy, ""));
  }

  /// The other members start once this one's logging is set up. They stop last, so that this member transfers its
  /// leadership.
  ///
  /// @param more flags of all members
  private void liveAmongOthers(String life, String scheme, List<String> more, Clients clients) throws Exception {
    List<String> urls = reservePeerUrls(scheme);
    StringJoiner founders = new StringJoiner(",");
    for (int i = 0; i < MEMBERS; i++) {
      founders.add(life + i + "=" + urls.get(i));
    }
    Path log = directory.resolve(life + ".log");
    IntFunction<List<String>> flagsOf =
        i -> Stream.concat(flags(life + i, urls.get(i), founders.toString(), log).stream(), more.stream()).toList();
    List<EtcdServer> others = new CopyOnWriteArrayList<>();
    live(
        flagsOf.apply(0),
        () -> {
          awaitLine(log, STARTING);
          for (int i = 1; i < MEMBERS; i++) {
            others.add(start(flagsOf.apply(i)));
          }
          List<String> ports = new ArrayList<>(List.of(awaitLine(log, SERVING).group(1)));
          for (EtcdServer other : others) {
            other.whenReady().join();
            other.serveClients();
            ports.add(Integer.toString(other.clientAddresses().getFirst().getPort()));
          }
          clients.use(ports);
        });
    others.forEach(EtcdServer::stop);
  }

  @FunctionalInterface
  private interface Clients {
    void use(List<String> ports) throws IOException, InterruptedException;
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
  private List<String> reservePeerUrls(String scheme) throws IOException {
    List<String> urls = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      Socket socket = new Socket();
      reservations.add(socket);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      socket.setReuseAddress(true); // after the bind, so that the kernel picks a port that no other socket shares
      urls.add(scheme + "://127.0.0.1:" + socket.getLocalPort());
    }
    return urls;
  }

  private List<String> tlsFlags() {
    List<String> flags = new ArrayList<>();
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
  private static void ask(List<String> ports, boolean busy, String certificates)
      throws IOException, InterruptedException {
    Process clients =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", SILENT, "-cp", System.getProperty("java.class.path"),
                CLIENTS_CLASS, String.join(",", ports), Boolean.toString(busy), certificates)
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
