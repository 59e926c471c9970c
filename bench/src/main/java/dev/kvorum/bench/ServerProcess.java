package dev.kvorum.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One etcd, ours or another, started by us on free loopback ports and a directory of its own: alone, unless it is told
/// of others ([#foundWith]).
///
/// It is stopped by its own process id, and its directory deleted, by [#close], which also runs when the benchmark is
/// interrupted.
final class ServerProcess implements Server {
  /// Long enough for a first start that compiles.
  private static final int READY_SECONDS_MAX = 300;

  private static final String READY_LINE = "ready to serve client requests";

  private static final int LOG_TAIL_LINES = 10;
  private static final int LOG_LINE_CHARS = 300;

  private static final int STOP_SECONDS_MAX = 120;
  private static final long QUOTA_BYTES = 16L << 30;
  private static final long LARGE_QUOTA_BYTES = 1L << 40;

  private final String label;
  private Path binary;
  private final Path directory;
  private final int clientPort;
  private final int peerPort;
  private @Nullable Ceiling ceiling;
  private final Protection protection;
  private final List<String> flags = new ArrayList<>();
  private Endpoint endpoint;
  private boolean hasUsers;
  private boolean isLarge;
  private String jvmOptions = "";
  private String founders;
  private @Nullable Path certificates;
  private @Nullable Process process;
  private long launchedNanos;
  private double readySeconds;
  private double stopSeconds;

  /// `label` names the side in output.
  ServerProcess(String label, Path binary, Path parent) throws IOException {
    this(label, binary, parent, Protection.NONE);
  }

  /// A server that is protected from its clients.
  ServerProcess(String label, Path binary, Path parent, Protection protection) throws IOException {
    this(label, binary, parent, protection, null);
  }

  /// A server that lives below a memory ceiling, unless that is null.
  ServerProcess(String label, Path binary, Path parent, @Nullable Ceiling ceiling) throws IOException {
    this(label, binary, parent, Protection.NONE, ceiling);
  }

  private ServerProcess(
      String label, Path binary, Path parent, Protection protection, @Nullable Ceiling ceiling) throws IOException {
    this.label = label;
    this.ceiling = ceiling;
    this.protection = protection;
    this.binary = binary;
    Files.createDirectories(parent);
    String type = Files.getFileStore(parent).type();
    if (type.equals("tmpfs") || type.equals("ramfs")) {
      throw new IOException(parent + " is in memory (" + type + "): give a --data-dir on a disk");
    }
    this.directory = Files.createTempDirectory(parent, label + "-");
    try (ServerSocket client = loopbackSocket();
        ServerSocket peer = loopbackSocket()) {
      clientPort = client.getLocalPort();
      peerPort = peer.getLocalPort();
    }
    endpoint = Endpoint.plain(clientPort);
    founders = asFounder();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  private static ServerSocket loopbackSocket() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
  }

  /// Itself, as `--initial-cluster` has it.
  String asFounder() {
    return name() + "=" + peerUrl();
  }

  /// Before its first start: founds its cluster together with these, itself among them.
  void foundWith(String members) {
    founders = members;
  }

  private String name() {
    return "bench-" + peerPort;
  }

  private String peerUrl() {
    return (certificates == null ? "http" : "https") + "://127.0.0.1:" + peerPort;
  }

  String clientUrl() {
    return (certificates == null ? protection.scheme() : "https") + "://127.0.0.1:" + clientPort;
  }

  /// Before the first start: clients and peers must use TLS and present a certificate. Only a [GoClient] can then
  /// connect. It writes the files into this directory.
  void useMutualTls(Path certificates) {
    this.certificates = certificates;
  }

  /// From the next start on: a quota that is never reached, and hours to become healthy.
  void allowLargeStore() {
    isLarge = true;
  }

  /// From the next start on. [#close] removes the ceiling.
  void limitMemory(Ceiling limit) {
    ceiling = limit;
  }

  /// From the next start on, for a server that is ours.
  void addJvmOption(String option) {
    jvmOptions += " " + option;
  }

  /// From the next start on.
  void addFlags(List<String> more) {
    flags.addAll(more);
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
    return clientPort;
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
    endpoint = protection.endpoint(clientPort, !hasUsers);
    hasUsers = true;
  }

  /// Starts it and waits until its log says that it serves, so that no request has been made yet.
  void startUnasked() throws IOException, InterruptedException {
    long logged = Files.exists(log()) ? Files.size(log()) : 0;
    launch();
    await(() -> hasLogged(READY_LINE, logged));
  }

  /// The flags that the server has in common with a restore.
  List<String> identityFlags() {
    return List.of(
        "--name=" + name(),
        "--data-dir=" + directory.resolve("data"),
        "--initial-advertise-peer-urls=" + peerUrl(),
        "--initial-cluster=" + founders);
  }

  /// Starts it and does not wait.
  void launch() throws IOException {
    String client = clientUrl();
    String peer = peerUrl();
    List<String> commandLine = new ArrayList<>(ceiling == null ? List.of() : ceiling.commandPrefix());
    commandLine.addAll(
        List.of(
            binary.toString(),
            "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client,
            "--listen-peer-urls=" + peer,
            "--quota-backend-bytes=" + (isLarge ? LARGE_QUOTA_BYTES : QUOTA_BYTES)));
    commandLine.addAll(identityFlags());
    commandLine.addAll(flags);
    if (protection.tls()) {
      commandLine.add("--auto-tls");
    }
    if (certificates != null) {
      for (String prefix : List.of("--", "--peer-")) {
        commandLine.add(prefix + "client-cert-auth");
        commandLine.add(prefix + "trusted-ca-file=" + certificates.resolve("ca.pem"));
        commandLine.add(prefix + "cert-file=" + certificates.resolve("cert.pem"));
        commandLine.add(prefix + "key-file=" + certificates.resolve("key.pem"));
      }
    }
    ProcessBuilder builder = new ProcessBuilder(commandLine);
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
    if (ceiling != null) {
      builder.environment().putAll(ceiling.environment());
    }
    if (!jvmOptions.isEmpty()) {
      builder.environment().merge("KVORUM_JAVA_OPTS", jvmOptions, String::concat);
    }
    builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    launchedNanos = System.nanoTime();
    process = builder.start();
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
      Thread.sleep(2);
    }
    readySeconds = (System.nanoTime() - begun) / 1e9;
  }

  private boolean hasLogged(String text, long from) {
    try (FileChannel log = FileChannel.open(log())) {
      ByteBuffer bytes = ByteBuffer.allocate((int) (log.size() - from));
      log.read(bytes, from);
      return new String(bytes.array(), StandardCharsets.UTF_8).contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isHealthy() {
    try (Socket socket = connected()) {
      socket.setSoTimeout(5_000);
      String request = "GET /health HTTP/1.1\r\nHost: 127.0.0.1:" + clientPort + "\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return answer.startsWith("HTTP/1.1 200") && answer.contains("\"health\":\"true\"");
    } catch (IOException e) {
      return false;
    }
  }

  private Socket connected() throws IOException {
    Socket socket = new Socket();
    socket.connect(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), clientPort), 1_000);
    return protection.tls()
        ? TlsWire.trusting().getSocketFactory().createSocket(socket, "127.0.0.1", clientPort, true)
        : socket;
  }

  @Override
  public void restart() throws IOException, InterruptedException {
    stop();
    start();
  }

  /// SIGKILL, without waiting.
  void sendKill() {
    if (process != null) {
      process.destroyForcibly();
    }
  }

  /// SIGKILL.
  void kill() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
      process = null;
    }
  }

  /// SIGTERM, and SIGKILL if that does not end it.
  void stop() {
    Process running = process;
    if (running == null) {
      return;
    }
    long begun = System.nanoTime();
    List<ProcessHandle> descendants = running.descendants().toList();
    running.destroy();
    try {
      if (!running.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
        System.err.println(label + " did not stop within " + STOP_SECONDS_MAX + " s of SIGTERM");
        running.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      running.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    stopSeconds = (System.nanoTime() - begun) / 1e9;
    descendants.forEach(ProcessHandle::destroyForcibly);
    process = null;
  }

  @Override
  public boolean isAlive() {
    Process running = process;
    return running != null && running.isAlive();
  }

  /// How the process ended, as a shell says it (128 + n after signal n); -1 while it runs.
  int exitStatus() {
    Process ended = process;
    return ended == null || ended.isAlive() ? -1 : ended.exitValue();
  }

  /// Deletes the data directory of a server that does not run.
  void wipe() throws IOException {
    delete(directory.resolve("data"));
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
    return Files.size(directory.resolve("data/member/snap/db"));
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
    Process running = process;
    if (running == null || !running.isAlive()) {
      throw new IOException(label + " is not running:\n" + logTail());
    }
    return Stream.concat(Stream.of(running.toHandle()), running.descendants()).mapToLong(ProcessHandle::pid).toArray();
  }

  private Path log() {
    return directory.resolve("log");
  }

  @Override
  public String logTail() {
    try {
      List<String> lines = Files.exists(log()) ? Files.readAllLines(log()) : List.of();
      return lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()).stream()
          .map(line -> line.length() <= LOG_LINE_CHARS ? line : line.substring(0, LOG_LINE_CHARS) + "...")
          .collect(Collectors.joining("\n"));
    } catch (IOException e) {
      return "(its log cannot be read: " + e + ")";
    }
  }

  @Override
  public synchronized void close() {
    stop();
    if (ceiling != null) {
      ceiling.close(); // here, so that an interrupted benchmark removes it, too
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
