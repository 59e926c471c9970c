package dev.kvorum.server.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.client.rpc.Credentials;
import dev.kvorum.client.rpc.Tls;
import dev.kvorum.env.GoDuration;
import dev.kvorum.server.config.ServerConfig.Discovery;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.tls.DiscoveryTls;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Discovery through another etcd cluster (`--discovery-token`, `--discovery-endpoints`). Each founder registers its
/// peer URLs there, and waits until the expected number of members has registered.
///
/// The keys are below `/_etcd/registry/<token>`: `_config/size`, which the operator writes, and `members/<id>` with
/// `name=url,name=url`. A surplus member finds the cluster full. Source: etcd's `v3discovery`.
final class DiscoveryService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveryService.class);
  private static final String RANGE = "etcdserverpb.KV/Range";
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String WATCH = "etcdserverpb.Watch/Watch";
  private static final int DOUBLINGS_MAX = 8;

  private final Discovery settings;
  private final String sizeKey;
  private final String membersPrefix;
  private final List<Cluster> clients;
  private int failures;

  /// @throws IOException when the files for TLS to it cannot be used, or an endpoint has no port
  DiscoveryService(Discovery settings, ThreadFactory threads) throws IOException {
    this.settings = settings;
    String registry = "/_etcd/registry/" + settings.token();
    this.sizeKey = registry + "/_config/size";
    this.membersPrefix = registry + "/members";
    this.clients = new ArrayList<>();
    for (String endpoint : settings.endpoints()) {
      clients.add(clientOf(endpoint, threads));
    }
  }

  private Cluster clientOf(String endpoint, ThreadFactory threads) throws IOException {
    Endpoint place = Endpoint.parse(endpoint.replaceFirst("(?i)^https?://([^/]*).*", "$1"));
    Tls tls = DiscoveryTls.isUsed(endpoint, settings) ? DiscoveryTls.forClient(settings) : null;
    ClusterSettings client =
        ClusterSettings.of(List.of((tls == null ? "http://" : "https://") + place))
            .withTls(tls)
            .withCredentials(
                settings.user().isEmpty() ? null : new Credentials.Password(settings.user(), settings.password()))
            .withKeepAlive(
                Duration.ofNanos(Math.max(settings.keepaliveTimeNanos(), 1)),
                Duration.ofNanos(settings.keepaliveTimeoutNanos()));
    return Cluster.onDemand(client, Duration.ofNanos(settings.dialTimeoutNanos()), threads);
  }

  /// The members that have registered so far.
  ///
  /// @param size the expected number of members
  /// @param members in the order of registration
  /// @param revision at which they were read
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
  /// @throws IOException when the cluster is full, or its size was never set
  String join(String member, String urls) throws IOException {
    ByteString key = ByteString.copyFromUtf8(membersPrefix + "/" + member);
    requireRoom(key);
    PutRequest entry = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(urls)).build();
    untilItWorks("register member itself", PUT, entry, PutResponse.parser());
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
    RangeResponse size = range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(sizeKey)).build());
    if (size.getKvsCount() == 0) {
      throw refusal("size key not found");
    }
    RangeResponse members = range(RangeRequest.newBuilder().setKey(membersFrom()).setRangeEnd(membersTo()).build());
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

  /// Waits until the registered members may have changed since `revision`.
  private void awaitChange(long revision) throws IOException {
    if (!awaitEvent(revision)) {
      pause(1);
    }
  }

  /// Returns true at the first event, and false when the watch ends without one.
  private boolean awaitEvent(long revision) throws InterruptedIOException {
    WatchCreateRequest.Builder members =
        WatchCreateRequest.newBuilder().setKey(membersFrom()).setRangeEnd(membersTo()).setStartRevision(revision);
    try (CallStream watch = client().open(WATCH, CallOptions.NONE)) {
      watch.send(WatchRequest.newBuilder().setCreateRequest(members).build().toByteArray());
      for (byte[] message = watch.next(); message != null; message = watch.next()) {
        WatchResponse response = WatchResponse.parseFrom(message);
        if (response.getEventsCount() > 0 || response.getCanceled()) {
          return response.getEventsCount() > 0;
        }
      }
      return false;
    } catch (CallException | InvalidProtocolBufferException lost) {
      return false;
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("interrupted while others were waited for");
  }

  // ---- Calls ----

  private RangeResponse range(RangeRequest request) throws IOException {
    return untilItWorks("cluster status check", RANGE, request, RangeResponse.parser());
  }

  /// Retries on one endpoint after another, with backoff, because the discovery service may start later than the
  /// members.
  private <A> A untilItWorks(String what, String method, MessageLite request, Parser<A> parser) throws IOException {
    while (true) {
      try {
        A answer = call(method, request, parser);
        failures = 0;
        return answer;
      } catch (CallException e) {
        failures++;
        long pauseSeconds = 1L << Math.min(failures, DOUBLINGS_MAX);
        LOG.atWarn()
            .addKeyValue("reason", what)
            .addKeyValue("backoff", GoDuration.format(TimeUnit.SECONDS.toNanos(pauseSeconds)))
            .addKeyValue("error", e.code() + ": " + e.text())
            .log("retry connecting to discovery service");
        pause(pauseSeconds);
      }
    }
  }

  private <A> A call(String method, MessageLite request, Parser<A> parser) throws CallException, IOException {
    CallOptions options = CallOptions.within(Duration.ofNanos(settings.requestTimeoutNanos()));
    try {
      return parser.parseFrom(client().ask(method, request.toByteArray(), options).get());
    } catch (InvalidProtocolBufferException e) {
      throw new CallException(GrpcCode.INTERNAL, "Invalid protobuf byte sequence", true, e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CallException failure) {
        throw failure;
      }
      throw new IOException(e);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static void pause(long seconds) throws InterruptedIOException {
    try {
      TimeUnit.SECONDS.sleep(seconds);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private Cluster client() {
    return clients.get(failures % clients.size());
  }

  @Override
  public void close() {
    clients.forEach(Cluster::close);
  }
}
