package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.interop.ServerVariables;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Ports;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One member: its ports, its directory, at most one process, and our connection to it. Which program it runs may
/// change between starts; the rest stays.
public final class Node implements AutoCloseable {
  static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final int LOG_TAIL_LINES = 12;
  private static final int LOG_LINE_CHARS = 400;

  private final String name;
  private final Host host;
  private final int clientPort;
  private final int peerPort;
  private final Path directory;
  private final ManagedChannel channel;
  private Program program;
  private List<String> flags = List.of();
  private @Nullable Relay relay;
  private boolean hasPeerTls;
  private volatile Metadata credentials = new Metadata();
  private volatile @Nullable Process process;
  private volatile boolean paused;
  private volatile long id;
  private volatile String lastStatus = "none";

  /// @param directory of its own, for its data and log
  Node(String name, Program program, Host host, Path directory) {
    this.name = name;
    this.program = program;
    this.host = host;
    this.directory = directory;
    this.clientPort = Ports.reserve();
    this.peerPort = Ports.reserve();
    this.channel =
        NettyChannelBuilder.forAddress(host.address(), clientPort)
            .usePlaintext()
            .maxInboundMessageSize(1 << 30)
            .build();
  }

  private final class CredentialsInterceptor implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return MetadataUtils.newAttachHeadersInterceptor(credentials).interceptCall(method, options, next);
    }
  }

  public String name() {
    return name;
  }

  Program program() {
    return program;
  }

  public String clientUrl() {
    return "http://" + host.address() + ":" + clientPort;
  }

  /// Where the other members reach it.
  String peerUrl() {
    return relay == null ? listenPeerUrl() : "https://" + host.address() + ":" + relay.port();
  }

  private String listenPeerUrl() {
    return (hasPeerTls ? "https://" : "http://") + host.address() + ":" + peerPort;
  }

  /// Before its first start: the other members reach it through a relay, and over TLS. The relay is closed with it.
  Relay putBehindRelay() {
    usePeerTls();
    relay = new Relay(peerPort);
    return relay;
  }

  /// Before the first start: the peer URL has the scheme `https`.
  void usePeerTls() {
    hasPeerTls = true;
  }

  Host host() {
    return host;
  }

  Path data() {
    return directory.resolve("data");
  }

  /// The connection for requests. It tries anew at once where the last try failed, for the member may be back.
  Channel channel() {
    return ClientInterceptors.intercept(anonymousChannel(), new CredentialsInterceptor());
  }

  /// The same without the token of [#logIn].
  Channel anonymousChannel() {
    channel.resetConnectBackoff();
    return channel;
  }

  /// From now on, requests carry a token of this user.
  void logIn(String user, String password) {
    credentials = new Metadata();
    AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    String token =
        AuthGrpc.newBlockingStub(channel()).withDeadlineAfter(10, TimeUnit.SECONDS).authenticate(request).getToken();
    Metadata headers = new Metadata();
    headers.put(TOKEN, token);
    credentials = headers;
  }

  /// The member's id in its cluster; 0 before it was first heard of.
  long id() {
    return id;
  }

  void exchange(Program other) {
    program = other;
  }

  /// What it is started with from now on, beside its name, URLs and directory.
  void configure(List<String> more) {
    flags = List.copyOf(more);
  }

  void start() {
    List<String> commandLine = new ArrayList<>(host.entry());
    commandLine.addAll(
        List.of(
            program.executable().toString(),
            "--name=" + name,
            "--data-dir=" + data(),
            "--listen-client-urls=" + clientUrl(),
            "--advertise-client-urls=" + clientUrl(),
            "--listen-peer-urls=" + listenPeerUrl(),
            "--initial-advertise-peer-urls=" + peerUrl()));
    commandLine.addAll(flags);
    try {
      Files.createDirectories(directory);
      ProcessBuilder builder = ServerVariables.applyTo(new ProcessBuilder(commandLine));
      builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// SIGKILL. Returns once the process is gone.
  public void kill() {
    Process running = process;
    if (running != null) {
      running.destroyForcibly();
      awaitEnd(running, Patience.LONG);
    }
    process = null;
    paused = false;
  }

  /// SIGTERM, as an operator stops it.
  void stop() {
    Process running = process;
    if (running != null) {
      running.destroy();
      awaitEnd(running, Duration.ofSeconds(30));
    }
    process = null;
  }

  private void awaitEnd(Process ending, Duration limit) {
    Patience.until(name + " ends", limit, () -> !ending.isAlive());
  }

  /// Nothing of it runs, though its sockets stay open, until [#resume].
  void pause() {
    paused = true;
    signal("STOP");
  }

  void resume() {
    signal("CONT");
    paused = false;
  }

  private void signal(String signal) {
    Process running = process;
    if (running != null) {
      Commands.run("kill", "-" + signal, Long.toString(running.pid()));
    }
  }

  long pid() {
    return Objects.requireNonNull(process).pid();
  }

  /// Whether it can be asked.
  boolean isUp() {
    Process running = process;
    return running != null && running.isAlive() && !paused;
  }

  /// Whether its process was started and has ended by itself.
  boolean hasEnded() {
    Process running = process;
    return running != null && !running.isAlive();
  }

  /// What it says of itself and its cluster; null when it does not answer within a second.
  @Nullable StatusResponse status() {
    if (!isUp()) {
      return null;
    }
    try {
      StatusResponse status =
          MaintenanceGrpc.newBlockingStub(channel())
              .withDeadlineAfter(1, TimeUnit.SECONDS)
              .status(StatusRequest.getDefaultInstance());
      id = status.getHeader().getMemberId();
      lastStatus = "leader " + Long.toHexString(status.getLeader());
      return status;
    } catch (StatusRuntimeException e) {
      lastStatus = e.getStatus().toString();
      return null;
    }
  }

  /// Waits until it answers and knows a leader.
  void awaitReady() {
    try {
      Patience.until(this + " serves in its cluster", Patience.LONG, () -> hasEnded() || knowsLeader());
    } catch (Finding.Found e) {
      String report = "%s; last status: %s; log:%n%s".formatted(e.finding().message(), lastStatus, logTail());
      throw new Finding.Found(e.finding().judge(), report + "\n" + threadDump());
    }
    if (hasEnded()) {
      throw new Finding.Found("starts", this + " has ended:\n" + logTail());
    }
  }

  private boolean knowsLeader() {
    StatusResponse status = status();
    return status != null && status.getLeader() != 0;
  }

  /// The stacks of a member that is a JVM, or the reason why there are none.
  private String threadDump() {
    Process running = process;
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    try {
      return running == null ? "" : Commands.run(jcmd.toString(), Long.toString(running.pid()), "Thread.print");
    } catch (IllegalStateException e) {
      return "no thread dump: " + e.getMessage();
    }
  }

  Path log() {
    return directory.resolve("log");
  }

  /// How many lines of its processes' logs have `text` in them.
  long logged(String text) {
    try (Stream<String> lines = Files.exists(log()) ? Files.lines(log()) : Stream.empty()) {
      return lines.filter(line -> line.contains(text)).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String logTail() {
    try {
      List<String> lines = Files.exists(log()) ? Files.readAllLines(log()) : List.of();
      return String.join(
          "\n",
          lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()).stream()
              .map(line -> line.length() <= LOG_LINE_CHARS ? line : line.substring(0, LOG_LINE_CHARS) + "…")
              .toList());
    } catch (IOException e) {
      return "(its log cannot be read: " + e + ")";
    }
  }

  @Override
  public void close() {
    kill();
    channel.shutdownNow();
    if (relay != null) {
      relay.close();
    }
  }

  @Override
  public String toString() {
    return name + " (" + program + ")";
  }
}
