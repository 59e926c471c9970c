package dev.kvorum.rig;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// One member: its ports, its directory, its command line and a gRPC connection to it. The program and the flags may
/// change between starts. The URLs are fixed before the first start.
public final class Node extends ChildProcess {
  public static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /// What Kvorum and etcd log when they begin to serve.
  public static final String READY = "ready to serve client requests";

  /// What Kvorum and etcd log when they have got the leader's database.
  public static final String SNAPSHOT_APPLIED = "\"applied snapshot\"";

  private static final Duration CALL_LIMIT = Duration.ofSeconds(30);

  private final Host host;
  private final Path directory;
  private final int listenClientPort = Ports.reserve();
  private final int listenPeerPort = Ports.reserve();
  private final Map<String, String> variables = new HashMap<>();
  private final @Nullable Relay clientRelay;
  private @Nullable Relay peerRelay;
  private Program program;
  private List<String> flags = List.of();
  private @Nullable SSLContext clientTls;
  private KeyManager[] identity = {};
  private String failpointAddress = "";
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
    node.addFlags(flags);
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
  ///
  /// @param identity the certificate of this JVM's clients, if the member requires one
  public Node useClientTls(KeyManager... identity) {
    this.identity = identity;
    clientTls = TrustAll.context(identity);
    return this;
  }

  /// For other clients in this JVM. Null without [#useClientTls].
  public @Nullable SSLContext clientTls() {
    return clientTls;
  }

  /// Adds a second client port with TLS and without a distance, and returns it. The flags must provide the
  /// certificate.
  public ClientPort addClientTlsPort() {
    ClientPort port = new ClientPort(host.address(), Ports.reserve(), true);
    addFlags("--listen-client-urls=" + listenPort().url() + "," + port.url());
    return port;
  }

  /// Gives the peer URL the scheme `https`. The flags must provide the certificate.
  public void usePeerTls() {
    hasPeerTls = true;
  }

  /// Where clients reach the member, at their distance.
  public ClientPort clientPort() {
    return clientRelay == null ? listenPort() : new ClientPort(host.address(), clientRelay.port(), clientTls != null);
  }

  /// Where the member listens for clients.
  public ClientPort listenPort() {
    return new ClientPort(host.address(), listenClientPort, clientTls != null);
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

  public void addFlags(String... more) {
    addFlags(List.of(more));
  }

  /// Sets an environment variable of the next start.
  public void setVariable(String variable, String value) {
    variables.put(variable, value);
  }

  /// From the next start on, the member accepts [#setFailpoint].
  public void enableFailpoints() {
    failpointAddress = host.address() + ":" + Ports.reserve();
    setVariable("GOFAIL_HTTP", failpointAddress);
    addJavaOptions("-Dkvorum.failpoints=true");
  }

  /// @param action in gofail's syntax
  public Http.Response setFailpoint(String name, String action) {
    return Http.send("PUT", "http://" + failpointAddress + "/" + name, action, null);
  }

  /// Attaches `strace`, which delays each `fdatasync` of the running process until the result is closed.
  ///
  /// @param delay such as `delay_exit=300ms`
  public AutoCloseable delaySyncs(String delay) throws IOException {
    List<String> words = new ArrayList<>(List.of("strace", "-f", "-o", directory.resolve("syncs").toString()));
    words.addAll(List.of("-e", "trace=fdatasync", "-e", "inject=fdatasync:" + delay, "-p", Long.toString(pid())));
    Process strace = new ProcessBuilder(words).start();
    String line = String.valueOf(strace.errorReader().readLine());
    if (!line.contains("attached")) {
      throw new RigException("strace has not attached to " + this + ": " + line);
    }
    return () -> strace.destroyForcibly().waitFor();
  }

  public void deleteData() {
    Commands.run("rm", "-r", data().toString());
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

  /// Stops the member, starts `next` on its directory, and waits until it is ready.
  public void restartAs(Program next) {
    stop();
    exchange(next);
    start();
    awaitReady();
  }

  /// A page of the client port.
  public Http.Response get(String path) {
    return Http.send("GET", clientUrl() + path, "", clientTls);
  }

  /// See [Http#metric]. The client port must have no TLS.
  ///
  /// @throws RigException if the member has no such series
  public double metric(String series) {
    double value = Http.metric(clientUrl(), series);
    if (Double.isNaN(value)) {
      throw new RigException(this + " has no metric " + series);
    }
    return value;
  }

  /// For one call, with a deadline of 30 s. The same holds for [#leases] and [#maintenance].
  public KVGrpc.KVBlockingStub keys() {
    return KVGrpc.newBlockingStub(channel()).withDeadlineAfter(CALL_LIMIT);
  }

  public LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(channel()).withDeadlineAfter(CALL_LIMIT);
  }

  public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel()).withDeadlineAfter(CALL_LIMIT);
  }

  /// Puts a value of zeros.
  public void put(String key, int valueBytes) {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    var _ = keys().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build());
  }

  /// The cluster's revision, by a linearizable read. With authentication, call [#logIn] first.
  public long revision() {
    RangeRequest any = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("any")).build();
    return keys().range(any).getHeader().getRevision();
  }

  /// Like [#status], but a failure is an exception.
  public StatusResponse requireStatus() {
    return maintenance().status(StatusRequest.getDefaultInstance());
  }

  /// The shared connection. After a failure it reconnects at once, because the member may be back.
  public Channel channel() {
    return ClientInterceptors.intercept(anonymousChannel(), new CredentialsInterceptor());
  }

  /// The same without the token of [#logIn].
  public synchronized Channel anonymousChannel() {
    if (channel == null) {
      channel = clientPort().connect(identity);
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
          maintenance().withDeadlineAfter(1, TimeUnit.SECONDS).status(StatusRequest.getDefaultInstance());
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
    try {
      return Commands.run(Commands.jdkProgram("jcmd"), Long.toString(pid()), "Thread.print");
    } catch (IllegalStateException | RigException e) {
      return "no thread dump: " + e.getMessage();
    }
  }

  @Override
  public synchronized void close() {
    super.close();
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
