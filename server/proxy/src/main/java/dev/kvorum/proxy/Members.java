package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberListResponse;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.EventLoops;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The proxy's channels to the cluster's members. Connected channels are used round-robin.
final class Members {
  private static final Logger LOG = LoggerFactory.getLogger(Members.class);
  private static final long PATIENCE_MILLIS = 1_000;

  private final ProxyConfig config;
  private final EventLoops loops;
  private final ChannelGroup sockets;
  private final AtomicInteger turn = new AtomicInteger();
  private final Set<UpstreamCall> waiting = ConcurrentHashMap.newKeySet();
  private volatile List<UpstreamChannel> upstreams = List.of();
  private List<String> endpoints = List.of();
  private boolean closed;

  /// @param endpoints `host:port`, with or without a scheme
  /// @param config the settings for connections to members
  Members(List<String> endpoints, ProxyConfig config, EventLoops loops) throws IOException {
    this.config = config;
    this.loops = loops;
    this.sockets = new DefaultChannelGroup(loops.next());
    use(endpoints, "set etcd endpoints");
    syncLater();
  }

  /// Replaces the endpoints. Running calls keep their channels.
  ///
  /// @param message logged when the endpoints have changed
  private synchronized void use(List<String> wanted, String message) throws IOException {
    if (wanted.isEmpty()) {
      throw new IOException("no endpoints");
    }
    if (closed || wanted.equals(endpoints)) {
      return;
    }
    List<UpstreamChannel> opened = new ArrayList<>();
    for (String endpoint : wanted) {
      UpstreamDialer dialer = UpstreamDialer.of(endpoint, config.cluster());
      opened.add(new UpstreamChannel(dialer, config, loops.next(), sockets, () -> waiting.forEach(this::lead)));
    }
    List<UpstreamChannel> unused = upstreams;
    upstreams = List.copyOf(opened);
    endpoints = wanted;
    LOG.atInfo().addKeyValue("endpoints", wanted).log(message);
    opened.forEach(UpstreamChannel::start);
    unused.forEach(UpstreamChannel::retire);
  }

  private synchronized void syncLater() {
    if (config.syncNanos() > 0 && !closed) {
      loops.schedule(this::sync, config.syncNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void sync() {
    byte[] question = MemberListRequest.newBuilder().setLinearizable(true).build().toByteArray();
    Answered useVoters =
        answer ->
            use(
                MemberListResponse.parseFrom(answer).getMembersList().stream()
                    .filter(member -> !member.getIsLearner())
                    .flatMap(member -> member.getClientURLsList().stream())
                    .toList(),
                "set etcd endpoints by autoSync");
    ask(
        AdvertisedAddress.METHOD,
        question,
        useVoters,
        why -> LOG.atInfo().addKeyValue("error", why.getDescription()).log("Auto sync endpoints failed."));
    syncLater();
  }

  ProxyConfig.Traffic traffic() {
    return config.traffic();
  }

  /// Starts a call to one member. Call it on `owner`.
  UpstreamCall call(UpstreamCall.Head head, Executor owner, ResponseReader.Listener listener) {
    UpstreamCall call = new UpstreamCall(this, head, owner, listener);
    UpstreamConnection connection = next();
    if (connection == null) {
      waiting.add(call);
      lead(call);
    } else {
      call.open(connection);
    }
    return call;
  }

  /// The call waits for no member any more.
  void forget(UpstreamCall call) {
    waiting.remove(call);
  }

  /// Routes a waiting call to a connected member, or fails it if waiting is pointless.
  private void lead(UpstreamCall call) {
    UpstreamConnection connection = next();
    if (connection != null) {
      if (waiting.remove(call)) {
        call.startOn(connection);
      }
      return;
    }
    List<UpstreamChannel> all = upstreams;
    Status failure = all.getFirst().failure();
    boolean haveAllFailed = all.stream().allMatch(upstream -> upstream.failure() != null);
    if (failure != null && haveAllFailed && !call.isPatient() && waiting.remove(call)) {
      call.fail(failure);
    }
  }

  /// Receives the result of a unary call.
  @FunctionalInterface
  interface Answered {
    void with(byte[] answer) throws IOException;
  }

  /// Makes a unary call to one member.
  ///
  /// @return cancels the call
  Runnable ask(String method, byte[] question, Answered answered, Consumer<Status> refused) {
    EventExecutor loop = loops.next();
    ShortCall call = new ShortCall(this, method, PATIENCE_MILLIS, false, loop);
    loop.execute(() -> ask(call, question, answered, refused));
    return () -> loop.execute(() -> call.cancel("the client has left", null));
  }

  private static void ask(ShortCall call, byte[] question, Answered answered, Consumer<Status> refused) {
    call.start(
        new ClientCall.Listener<>() {
          private byte[] answer = new byte[0];

          @Override
          public void onMessage(byte[] message) {
            answer = message;
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
              refused.accept(status);
              return;
            }
            try {
              answered.with(answer);
            } catch (IOException e) {
              refused.accept(Status.INTERNAL.withDescription(e.getMessage()));
            }
          }
        },
        new Metadata());
    call.sendMessage(question);
    call.halfClose();
  }

  /// Null if no member is connected.
  private @Nullable UpstreamConnection next() {
    List<UpstreamChannel> all = upstreams;
    int from = Math.floorMod(turn.getAndIncrement(), all.size());
    for (int i = 0; i < all.size(); i++) {
      UpstreamConnection connection = all.get((from + i) % all.size()).connection();
      if (connection != null) {
        return connection;
      }
    }
    return null;
  }

  /// The same member for as long as it is reachable, so that repeated scrapes come from one member.
  UpstreamDialer first() {
    List<UpstreamChannel> all = upstreams;
    return all.stream()
        .filter(upstream -> upstream.connection() != null)
        .findFirst()
        .or(() -> all.stream().filter(upstream -> upstream.failure() == null).findFirst())
        .orElse(all.getFirst())
        .dialer();
  }

  synchronized void close() {
    closed = true;
    upstreams.forEach(UpstreamChannel::retire);
    sockets.forEach(Connections::cut);
  }
}
