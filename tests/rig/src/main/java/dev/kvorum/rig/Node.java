package dev.kvorum.rig;

import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.testing.Await;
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
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One member: its ports, its directory, its command line and a gRPC connection to it. The program and the flags may
/// change between starts. The URLs are fixed before the first start.
public final class Node extends ChildProcess {
  public static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /// What Kvorum and etcd log when they begin to serve.
  public static final String READY = "ready to serve client requests";

  private final Host host;
  private final Path directory;
  private final int listenClientPort = Ports.reserve();
  private final int listenPeerPort = Ports.reserve();
  private final Map<String, String> variables = new HashMap<>();
  private final @Nullable Relay clientRelay;
  private @Nullable Relay peerRelay;
  private Program program;
  private List<String> flags = List.of();
  private boolean hasClientTls;
  private boolean hasPeerTls;
  private @Nullable ManagedChannel channel;
  private volatile Metadata credentials = new Metadata();
  private volatile long id;
  private volatile String lastStatus = "none";

  /// @param directory for the data and the log
  public Node(String name, Program program, Host host, Path directory, Conditions conditions) {
    super(name, directory.resolve("log"));
    this.program = program;
    this.host = host;
    this.directory = directory;
    clientRelay = conditions.clientRttMillis() == 0 ? null : relay(listenClientPort, conditions.clientRttMillis());
    peerRelay = conditions.rttMillis() == 0 ? null : relay(listenPeerPort, conditions.rttMillis());
    if (conditions.memoryBytes() > 0) {
      variables.putAll(Conditions.memoryVariables(conditions.memoryBytes()));
    }
  }

  /// The only member of a cluster, not yet started.
  public static Node alone(Program program, Path directory, String... flags) {
    Node node = new Node("m0", program, Host.LOOPBACK, directory, Conditions.NONE);
    node.configure(List.of("--initial-cluster=" + Cluster.initialCluster(List.of(node))));
    node.addFlags(List.of(flags));
    return node;
  }

  private Relay relay(int port, int rttMillis) {
    if (!host.address().equals(Host.LOOPBACK.address())) {
      throw new IllegalArgumentException("a relay needs members on the loopback address");
    }
    return new Relay(port, Duration.ofMillis(rttMillis));
  }

  /// The relay through which the other members reach this member. Without a distance, the first call creates it, and
  /// must come before the peer URL is used.
  public Relay peerRelay() {
    if (peerRelay == null) {
      peerRelay = relay(listenPeerPort, 0);
    }
    return peerRelay;
  }

  /// Gives the client URL the scheme `https`. The flags must provide the certificate.
  public Node useClientTls() {
    hasClientTls = true;
    return this;
  }

  /// Adds a second client port with TLS and without a distance, and returns its URL. The flags must provide the
  /// certificate.
  public String addClientTlsUrl() {
    String url = new ClientPort(host.address(), Ports.reserve(), true).url();
    addFlags(List.of("--listen-client-urls=" + listenPort().url() + "," + url));
    return url;
  }

  /// Gives the peer URL the scheme `https`. The flags must provide the certificate.
  public void usePeerTls() {
    hasPeerTls = true;
  }

  /// Where clients reach the member, at their distance.
  public ClientPort clientPort() {
    return clientRelay == null ? listenPort() : new ClientPort(host.address(), clientRelay.port(), hasClientTls);
  }

  /// Where the member listens for clients.
  public ClientPort listenPort() {
    return new ClientPort(host.address(), listenClientPort, hasClientTls);
  }

  public String clientUrl() {
    return clientPort().url();
  }

  public String peerUrl() {
    return peerUrl(peerRelay == null ? listenPeerPort : peerRelay.port());
  }

  private String peerUrl(int port) {
    return (hasPeerTls ? "https://" : "http://") + host.address() + ":" + port;
  }

  public Program program() {
    return program;
  }

  public Host host() {
    return host;
  }

  public Path data() {
    return directory.resolve("data");
  }

  /// Sets the program of the next start.
  public void exchange(Program other) {
    program = other;
  }

  /// Sets the flags of the next start. They override the name, the URLs and the directory.
  public void configure(List<String> all) {
    flags = List.copyOf(all);
  }

  /// A later flag overrides an earlier one.
  public void addFlags(List<String> more) {
    flags = Stream.concat(flags.stream(), more.stream()).toList();
  }

  /// Sets an environment variable of the next start.
  public void setVariable(String variable, String value) {
    variables.put(variable, value);
  }

  /// The flags that a start and `etcdutl snapshot restore` share, except `--initial-cluster`.
  public List<String> identityFlags() {
    return List.of("--name=" + name(), "--data-dir=" + data(), "--initial-advertise-peer-urls=" + peerUrl());
  }

  /// Starts the member and does not wait.
  public void start() {
    List<String> commandLine = new ArrayList<>(host.entry());
    commandLine.addAll(program.command());
    commandLine.addAll(identityFlags());
    commandLine.add("--listen-client-urls=" + listenPort().url());
    commandLine.add("--advertise-client-urls=" + clientUrl());
    commandLine.add("--listen-peer-urls=" + peerUrl(listenPeerPort));
    commandLine.addAll(flags);
    launch(commandLine, variables);
  }

  /// Starts the member, and waits until it logs [#READY]. This sends no request. A failed start closes the node.
  public Node serve() {
    start();
    try {
      awaitOutput(READY);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    return this;
  }

  /// The shared connection. After a failure it reconnects at once, because the member may be back.
  public Channel channel() {
    return ClientInterceptors.intercept(anonymousChannel(), new CredentialsInterceptor());
  }

  /// The same without the token of [#logIn].
  public synchronized Channel anonymousChannel() {
    if (channel == null) {
      channel = clientPort().connect();
    }
    channel.resetConnectBackoff();
    return channel;
  }

  private final class CredentialsInterceptor implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return MetadataUtils.newAttachHeadersInterceptor(credentials).interceptCall(method, options, next);
    }
  }

  /// From now on, requests carry a token of this user.
  public void logIn(String user, String password) {
    credentials = new Metadata();
    AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    String token =
        AuthGrpc.newBlockingStub(channel()).withDeadlineAfter(10, TimeUnit.SECONDS).authenticate(request).getToken();
    Metadata headers = new Metadata();
    headers.put(TOKEN, token);
    credentials = headers;
  }

  /// The token of [#logIn], or an empty text.
  public String token() {
    return Objects.requireNonNullElse(credentials.get(TOKEN), "");
  }

  /// The member ID in the last [#status], or 0.
  public long id() {
    return id;
  }

  /// Null if the member does not answer within a second.
  public @Nullable StatusResponse status() {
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

  /// Waits until the member answers and knows a leader.
  public void awaitReady() {
    Await.slowly(
        () -> "%s serves; last status: %s; log:%n%s%n%s".formatted(this, lastStatus, logTail(), threadDump()),
        Await.LONG,
        () -> hasEnded() || knowsLeader());
    requireNotEnded();
  }

  private boolean knowsLeader() {
    StatusResponse status = status();
    return status != null && status.getLeader() != 0;
  }

  /// The stacks of a member that is a JVM, or the reason why there are none.
  private String threadDump() {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    try {
      return Commands.run(jcmd.toString(), Long.toString(pid()), "Thread.print");
    } catch (IllegalStateException | RigException e) {
      return "no thread dump: " + e.getMessage();
    }
  }

  @Override
  public synchronized void close() {
    kill();
    if (channel != null) {
      channel.shutdownNow();
    }
    if (clientRelay != null) {
      clientRelay.close();
    }
    if (peerRelay != null) {
      peerRelay.close();
    }
  }

  @Override
  public String toString() {
    return name() + " (" + program + ")";
  }
}
