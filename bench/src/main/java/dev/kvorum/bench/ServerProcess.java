package dev.kvorum.bench;

import dev.kvorum.rig.Host;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.ProcStat;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.RigException;
import dev.kvorum.rig.TrustAll;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// One measured server, Kvorum or etcd: a [Node] of the rig in a directory of its own. It is alone, unless it is told
/// of others ([#foundWith]).
///
/// [#close] stops it and deletes its directory, also when the benchmark is interrupted.
final class ServerProcess implements Server {
  /// Long enough for a first start that compiles.
  private static final int READY_SECONDS_MAX = 300;

  private static final Duration STOP_LIMIT = Duration.ofSeconds(120);
  private static final long QUOTA_BYTES = 16L << 30;
  private static final long LARGE_QUOTA_BYTES = 1L << 40;

  private final String label;
  private final Path directory;
  private final Node node;
  private final Protection protection;
  private Path binary;
  private @Nullable Ceiling ceiling;
  private @Nullable ControlGroup cpuGroup;
  private Endpoint endpoint;
  private boolean hasUsers;
  private boolean isLarge;
  private String jvmOptions = System.getenv().getOrDefault("KVORUM_JAVA_OPTS", "");
  private String founders = "";
  private long launchedNanos;
  private double readySeconds;
  private double stopSeconds;

  /// `label` names the side in output.
  ServerProcess(String label, Path binary, Site site) throws IOException {
    this(label, binary, site, Protection.NONE);
  }

  /// A server that is protected from its clients.
  ServerProcess(String label, Path binary, Site site, Protection protection) throws IOException {
    this.label = label;
    this.protection = protection;
    this.binary = binary;
    directory = site.createDirectory(label);
    String name = "bench-" + Integer.toHexString(directory.hashCode());
    node = new Node(name, new Program(label, binary), Host.LOOPBACK, directory, site.conditions());
    endpoint = Endpoint.plain(port());
    foundWith(dev.kvorum.rig.Cluster.initialCluster(List.of(node)));
    addFlags(List.of("--quota-backend-bytes=" + QUOTA_BYTES));
    if (protection.tls()) {
      node.useClientTls().addFlags(List.of("--auto-tls"));
    }
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  Node node() {
    return node;
  }

  /// Before its first start: founds its cluster together with these, itself among them.
  void foundWith(String members) {
    founders = "--initial-cluster=" + members;
    addFlags(List.of(founders));
  }

  String clientUrl() {
    return node.clientUrl();
  }

  /// Before the first start: clients and peers must use TLS and present a certificate. A [GoClient] or
  /// [Certificates] writes the files into this directory.
  void useMutualTls(Path certificates) {
    node.useClientTls().usePeerTls();
    requireCertificates("--", certificates);
    requireCertificates("--peer-", certificates);
  }

  /// The clients of this process use this context, which has the certificate for [#useMutualTls].
  void connectWith(SSLContext tls) {
    endpoint = new Endpoint(port(), tls, "");
  }

  /// Before the first start: a second client port, with mutual TLS as in [#useMutualTls]. Returns its URL.
  String addMutualTlsUrl(Path certificates) {
    requireCertificates("--", certificates);
    return node.addClientTlsUrl();
  }

  private void requireCertificates(String flagPrefix, Path certificates) {
    addFlags(
        List.of(
            flagPrefix + "client-cert-auth",
            flagPrefix + "trusted-ca-file=" + certificates.resolve("ca.pem"),
            flagPrefix + "cert-file=" + certificates.resolve("cert.pem"),
            flagPrefix + "key-file=" + certificates.resolve("key.pem")));
  }

  /// From the next start on: a quota that is never reached, and hours to become healthy.
  void allowLargeStore() {
    isLarge = true;
    addFlags(List.of("--quota-backend-bytes=" + LARGE_QUOTA_BYTES));
  }

  /// From the next start on. [#close] removes the ceiling.
  void limitMemory(Ceiling limit) {
    ceiling = limit;
    limit.environment().forEach(node::setVariable);
  }

  /// From the next start on: a CPU quota, as a container has. [#close] removes its cgroup. Not together with
  /// [#limitMemory], because version 2 of cgroups keeps a process in only one group.
  void limitCpu(double cpus) throws IOException {
    cpuGroup = ControlGroup.create("cpu", label + "-" + port(), ControlGroup.cpuQuota(cpus, ControlGroup.IS_VERSION_2));
  }

  /// From the next start on, for a server that is ours.
  void addJvmOption(String option) {
    jvmOptions += " " + option;
    node.setVariable("KVORUM_JAVA_OPTS", jvmOptions);
  }

  /// From the next start on.
  void addFlags(List<String> more) {
    node.addFlags(more);
  }

  /// From the next start on, another server runs on the same data.
  void useProgram(Path program) {
    binary = program;
  }

  /// Deleted by [#close].
  Path directory() {
    return directory;
  }

  @Override
  public String label() {
    return label;
  }

  @Override
  public int port() {
    return node.clientPort().port();
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  /// Or until its log said that it serves, after [#startUnasked].
  @Override
  public double readySeconds() {
    return readySeconds;
  }

  /// How long the server took to end after SIGTERM, the last time it was stopped.
  double stopSeconds() {
    return stopSeconds;
  }

  @Override
  public void start() throws IOException, InterruptedException {
    launch();
    awaitHealthy();
    if (!protection.equals(Protection.NONE)) {
      endpoint = protection.endpoint(port(), !hasUsers);
    }
    hasUsers = true;
  }

  /// Starts it and waits until its log says that it serves, so that no request has been made yet.
  void startUnasked() throws IOException, InterruptedException {
    launch();
    await(() -> node.output().contains(Node.READY));
  }

  /// The flags that the server has in common with a restore.
  List<String> identityFlags() {
    return Stream.concat(node.identityFlags().stream(), Stream.of(founders)).toList();
  }

  /// Starts it and does not wait.
  void launch() {
    List<String> command = new ArrayList<>(ceiling == null ? List.of() : ceiling.commandPrefix());
    if (cpuGroup != null) {
      command.addAll(cpuGroup.commandPrefix());
    }
    command.add(binary.toString());
    node.exchange(new Program(label, command));
    launchedNanos = System.nanoTime();
    node.start();
  }

  void awaitHealthy() throws IOException, InterruptedException {
    await(this::isHealthy);
  }

  private void await(BooleanSupplier isReady) throws IOException, InterruptedException {
    long begun = launchedNanos;
    int secondsMax = isLarge ? LargeStore.WORK_SECONDS_MAX : READY_SECONDS_MAX;
    while (!isReady.getAsBoolean()) {
      if (!isAlive()) {
        throw new IOException(label + " exited with " + exitStatus() + " while starting:\n" + logTail());
      }
      if (System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(secondsMax)) {
        throw new IOException(label + " was not ready within " + secondsMax + " s:\n" + logTail());
      }
      Thread.sleep(endpoint.tls() == null ? 2 : 100); // each TLS handshake slows down the start
    }
    readySeconds = (System.nanoTime() - begun) / 1e9;
  }

  private boolean isHealthy() {
    try (Socket socket = connected()) {
      socket.setSoTimeout(5_000);
      String request = "GET /health HTTP/1.1\r\nHost: 127.0.0.1:" + port() + "\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return answer.startsWith("HTTP/1.1 200") && answer.contains("\"health\":\"true\"");
    } catch (IOException e) {
      return false;
    }
  }

  private Socket connected() throws IOException {
    Socket socket = new Socket();
    socket.connect(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port()), 1_000);
    SSLContext tls = protection.tls() ? TrustAll.context() : endpoint.tls();
    return tls == null ? socket : tls.getSocketFactory().createSocket(socket, "127.0.0.1", port(), true);
  }

  @Override
  public void restart() throws IOException, InterruptedException {
    stop();
    start();
  }

  /// SIGKILL, without waiting.
  void sendKill() {
    if (isAlive()) {
      node.process().destroyForcibly();
    }
  }

  /// SIGKILL.
  void kill() {
    node.kill();
  }

  /// SIGTERM, and SIGKILL if that does not end it.
  void stop() {
    if (!isAlive()) {
      return;
    }
    long begun = System.nanoTime();
    List<ProcessHandle> descendants = node.process().descendants().toList();
    try {
      node.stop(STOP_LIMIT);
    } catch (RigException e) {
      System.err.println("after SIGTERM: " + e.getMessage());
      node.kill();
    }
    stopSeconds = (System.nanoTime() - begun) / 1e9;
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public boolean isAlive() {
    return node.isUp();
  }

  /// How the process ended, as a shell says it (128 + n after signal n); -1 while it runs.
  int exitStatus() {
    return node.hasEnded() ? node.process().exitValue() : -1;
  }

  /// Deletes the data directory of a server that does not run.
  void wipe() throws IOException {
    delete(node.data());
  }

  private static void delete(Path tree) throws IOException {
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /// The sum of a metric's series.
  double metric(String name) throws IOException {
    try (InputStream metrics = URI.create(clientUrl() + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines()
          .filter(line -> line.startsWith(name))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .reduce(Double::sum)
          .orElseThrow(() -> new IOException(label + " has no metric " + name));
    }
  }

  /// The size of the backend's file.
  long dbBytes() throws IOException {
    return Files.size(node.data().resolve("member/snap/db"));
  }

  /// The largest the resident memory of the server's process has been.
  long peakResidentBytes() throws IOException {
    return ProcStat.peakResidentBytes(pids()[0]);
  }

  long pid() throws IOException {
    return pids()[0];
  }

  /// Of what it started, too.
  @Override
  public double cpuSeconds() throws IOException {
    double seconds = 0;
    for (long pid : pids()) {
      seconds += ProcStat.cpuSeconds(pid);
    }
    return seconds;
  }

  @Override
  public double leaderCpuSeconds() throws IOException {
    return cpuSeconds();
  }

  @Override
  public long residentBytes() throws IOException {
    long bytes = 0;
    for (long pid : pids()) {
      bytes += ProcStat.residentBytes(pid);
    }
    return bytes;
  }

  /// What of its resident memory is no mapped file.
  long anonymousBytes() throws IOException {
    return ProcStat.anonymousBytes(pids()[0]);
  }

  private long[] pids() throws IOException {
    if (!isAlive()) {
      throw new IOException(label + " is not running:\n" + logTail());
    }
    Process running = node.process();
    return Stream.concat(Stream.of(running.toHandle()), running.descendants()).mapToLong(ProcessHandle::pid).toArray();
  }

  @Override
  public String logTail() {
    return node.logTail();
  }

  @Override
  public synchronized void close() {
    stop();
    node.close();
    if (ceiling != null) {
      ceiling.close(); // here, so that an interrupted benchmark removes it, too
    }
    if (cpuGroup != null) {
      cpuGroup.close();
    }
    if (!Files.exists(directory)) {
      return;
    }
    try {
      delete(directory);
    } catch (IOException | UncheckedIOException e) {
      System.err.println(directory + " could not be deleted: " + e);
    }
  }
}
