package dev.kvorum.server.cluster;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.env.GoDuration;
import dev.kvorum.server.config.ServerConfig.Discovery;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.GrpcTarget;
import dev.kvorum.server.tls.DiscoveryTls;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Another etcd in which the founders of a cluster meet: each puts its peer URLs there, and waits until as many have
/// come as the cluster is to have members (`--discovery-token`, `--discovery-endpoints`).
///
/// Keys lie below `/_etcd/registry/<token>`: `_config/size`, written by who ordered the cluster, and `members/<id>`
/// with `name=url,name=url`. Who comes late finds the cluster full. Source: etcd's `v3discovery`.
final class DiscoveryService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveryService.class);
  private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final int DOUBLINGS_MAX = 8;

  private final Discovery settings;
  private final String sizeKey;
  private final String membersPrefix;
  private final List<ManagedChannel> channels;
  private int failures;

  /// @throws IOException when the files for TLS to it cannot be used, or an endpoint has no port
  DiscoveryService(Discovery settings) throws IOException {
    this.settings = settings;
    String registry = "/_etcd/registry/" + settings.token();
    this.sizeKey = registry + "/_config/size";
    this.membersPrefix = registry + "/members";
    this.channels = new ArrayList<>();
    for (String endpoint : settings.endpoints()) {
      channels.add(channelTo(endpoint));
    }
  }

  private ManagedChannel channelTo(String endpoint) throws IOException {
    Endpoint place = Endpoint.parse(endpoint.replaceFirst("(?i)^https?://([^/]*).*", "$1"));
    SslContext tls = DiscoveryTls.to(endpoint, place.host(), settings);
    NettyChannelBuilder channel = GrpcTarget.of(place.host(), place.port()).channelBuilder();
    return (tls == null ? channel.usePlaintext() : channel.sslContext(tls))
        .withOption(
            ChannelOption.CONNECT_TIMEOUT_MILLIS,
            Math.clamp(TimeUnit.NANOSECONDS.toMillis(settings.dialTimeoutNanos()), 1, Integer.MAX_VALUE))
        .keepAliveTime(Math.max(settings.keepaliveTimeNanos(), 1), TimeUnit.NANOSECONDS)
        .keepAliveTimeout(Math.max(settings.keepaliveTimeoutNanos(), 1), TimeUnit.NANOSECONDS)
        .build();
  }

  /// Who has come so far.
  ///
  /// @param size how many the cluster is to have
  /// @param members in the order in which they came
  /// @param revision as of which
  private record Registry(int size, List<KeyValue> members, long revision) {
    boolean isComplete() {
      return members.size() >= size;
    }

    /// Whether there are enough without `key`.
    boolean isFullWithout(ByteString key) {
      return isComplete() && members.subList(0, size).stream().noneMatch(member -> member.getKey().equals(key));
    }
  }

  /// Registers a member, and waits for all others.
  ///
  /// @param member its id in hexadecimal
  /// @param urls `name=url,name=url`
  /// @return the same of all founders: what `--initial-cluster` would say
  /// @throws IOException when the cluster is full, or was never ordered
  String join(String member, String urls) throws IOException {
    ByteString key = ByteString.copyFromUtf8(membersPrefix + "/" + member);
    requireRoom(key);
    untilItWorks(
        "register member itself",
        caller -> caller.put(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(urls)).build()));
    LOG.atInfo()
        .addKeyValue("memberKey", key.toStringUtf8())
        .addKeyValue("memberInfo", urls)
        .log("register member itself successfully");
    Registry registry = requireRoom(key);
    while (!registry.isComplete()) {
      LOG.atInfo()
          .addKeyValue("clusterSize", registry.size())
          .addKeyValue("found-peers", registry.members().size())
          .log("waiting for peers from discovery service");
      awaitChange(registry.revision() + 1);
      registry = requireRoom(key);
    }
    LOG.atInfo()
        .addKeyValue("clusterSize", registry.size())
        .addKeyValue("found-peers", registry.members().size())
        .log("found all needed peers from discovery service");
    return String.join(
        ",", registry.members().subList(0, registry.size()).stream().map(kv -> kv.getValue().toStringUtf8()).toList());
  }

  private Registry requireRoom(ByteString key) throws IOException {
    Registry registry = read();
    if (registry.isFullWithout(key)) {
      throw refusal("cluster is full");
    }
    return registry;
  }

  private Registry read() throws IOException {
    RangeResponse size =
        untilItWorks(
            "cluster status check",
            caller -> caller.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(sizeKey)).build()));
    if (size.getKvsCount() == 0) {
      throw refusal("size key not found");
    }
    RangeResponse members =
        untilItWorks(
            "cluster status check",
            caller ->
                caller.range(RangeRequest.newBuilder().setKey(membersFrom()).setRangeEnd(membersTo()).build()));
    return new Registry(
        sizeOf(size.getKvs(0).getValue().toStringUtf8()),
        members.getKvsList().stream()
            .filter(kv -> kv.getValue().toStringUtf8().contains("="))
            .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
            .toList(),
        members.getHeader().getRevision());
  }

  private static int sizeOf(String text) throws IOException {
    if (!text.matches("0*[1-9][0-9]{0,8}")) {
      throw refusal("size key is bad");
    }
    return Integer.parseInt(text);
  }

  private static IOException refusal(String why) {
    return new IOException("failed to join discovery cluster (discovery: " + why + ")");
  }

  private ByteString membersFrom() {
    return ByteString.copyFromUtf8(membersPrefix + "/");
  }

  /// Behind the last key that begins so: `0` follows `/`.
  private ByteString membersTo() {
    return ByteString.copyFromUtf8(membersPrefix + "0");
  }

  /// Waits until something has happened among the members since `revision`, or may have.
  private void awaitChange(long revision) throws IOException {
    CompletableFuture<Boolean> change = new CompletableFuture<>();
    ClientInterceptor identity;
    try {
      identity = identity();
    } catch (StatusRuntimeException e) {
      pause(1);
      return;
    }
    StreamObserver<WatchRequest> watch =
        WatchGrpc.newStub(channel()).withInterceptors(identity).watch(new FirstEvent(change));
    watch.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(membersFrom())
                    .setRangeEnd(membersTo())
                    .setStartRevision(revision))
            .build());
    try {
      if (change.get()) {
        watch.onCompleted();
      } else {
        pause(1);
      }
    } catch (ExecutionException e) {
      throw new IOException(e);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /// Completes `change` with true at the first event, with false when the watch has ended before.
  private record FirstEvent(CompletableFuture<Boolean> change) implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      if (response.getEventsCount() > 0 || response.getCanceled()) {
        change.complete(response.getEventsCount() > 0);
      }
    }

    @Override
    public void onError(Throwable lost) {
      change.complete(false);
    }

    @Override
    public void onCompleted() {
      change.complete(false);
    }
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("interrupted while others were waited for");
  }

  // ---- Calls ----

  @FunctionalInterface
  private interface Call<A> {
    A on(KVGrpc.KVBlockingStub service);
  }

  /// Asks one endpoint after another, ever more patiently: the service may start later than its members.
  private <A> A untilItWorks(String what, Call<A> call) throws IOException {
    while (true) {
      try {
        A answer =
            call.on(service().withDeadlineAfter(settings.requestTimeoutNanos(), TimeUnit.NANOSECONDS));
        failures = 0;
        return answer;
      } catch (StatusRuntimeException e) {
        failures++;
        long pauseSeconds = 1L << Math.min(failures, DOUBLINGS_MAX);
        LOG.atWarn()
            .addKeyValue("reason", what)
            .addKeyValue("backoff", GoDuration.format(TimeUnit.SECONDS.toNanos(pauseSeconds)))
            .addKeyValue("error", e.getMessage())
            .log("retry connecting to discovery service");
        pause(pauseSeconds);
      }
    }
  }

  private static void pause(long seconds) throws InterruptedIOException {
    try {
      TimeUnit.SECONDS.sleep(seconds);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private ManagedChannel channel() {
    return channels.get(failures % channels.size());
  }

  private KVGrpc.KVBlockingStub service() {
    return KVGrpc.newBlockingStub(channel()).withInterceptors(identity());
  }

  private ClientInterceptor identity() {
    Metadata identity = new Metadata();
    if (!settings.user().isEmpty()) {
      AuthenticateRequest request =
          AuthenticateRequest.newBuilder().setName(settings.user()).setPassword(settings.password()).build();
      AuthGrpc.AuthBlockingStub door =
          AuthGrpc.newBlockingStub(channel()).withDeadlineAfter(settings.requestTimeoutNanos(), TimeUnit.NANOSECONDS);
      identity.put(TOKEN, door.authenticate(request).getToken());
    }
    return MetadataUtils.newAttachHeadersInterceptor(identity);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
