package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberListResponse;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.net.EventLoops;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The proxy's channels to the cluster's members. Connected channels are used round-robin.
final class Members {
  private static final Logger LOG = LoggerFactory.getLogger(Members.class);
  private static final long PATIENCE_MILLIS = 1_000;

  private final ProxyConfig config;
  private final EventLoops loops;
  private final AtomicInteger turn = new AtomicInteger();
  private final Set<WaitingCall> waiting = ConcurrentHashMap.newKeySet();
  private volatile List<UpstreamChannel> upstreams = List.of();
  private List<String> endpoints = List.of();
  private boolean closed;

  /// @param endpoints `host:port`, with or without a scheme
  /// @param config the settings for connections to members
  Members(List<String> endpoints, ProxyConfig config, EventLoops loops) throws IOException {
    this.config = config;
    this.loops = loops;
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
    List<UpstreamChannel> unused = opened;
    try {
      for (String endpoint : wanted) {
        opened.add(UpstreamChannel.to(endpoint, config, loops));
      }
      unused = upstreams;
      upstreams = List.copyOf(opened);
      endpoints = wanted;
      LOG.atInfo().addKeyValue("endpoints", wanted).log(message);
      loops.execute(() -> opened.forEach(upstream -> upstream.observe(() -> waiting.forEach(this::lead))));
    } finally {
      unused.forEach(upstream -> upstream.channel().shutdown());
    }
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

  /// Starts a call to one member.
  ClientCall<byte[], byte[]> call(MethodDescriptor<byte[], byte[]> method, CallOptions options) {
    CallOptions bounded = options.withMaxOutboundMessageSize(config.traffic().requestBytesMax());
    UpstreamChannel upstream = next();
    if (upstream.isConnected()) {
      return upstream.channel().newCall(method, bounded);
    }
    WaitingCall call = new WaitingCall(method, bounded, loops, waiting::remove);
    waiting.add(call);
    lead(call);
    return call;
  }

  /// Routes a waiting call to a connected member. If waiting is pointless, it uses a failed one, so that the call gets
  /// its error.
  private void lead(WaitingCall call) {
    UpstreamChannel upstream = next();
    boolean waits = call.isPatient() || !upstreams.stream().allMatch(UpstreamChannel::hasFailed);
    if ((upstream.isConnected() || !waits) && waiting.remove(call)) {
      call.startOn(upstream);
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
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    ClientCall<byte[], byte[]> call = call(ForwardedCalls.method(method), options);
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
    call.request(2);
    call.sendMessage(question);
    call.halfClose();
    return () -> call.cancel("the client has left", null);
  }

  /// A connected channel if there is one, and otherwise one that may connect soon.
  private UpstreamChannel next() {
    List<UpstreamChannel> all = upstreams;
    int from = Math.floorMod(turn.getAndIncrement(), all.size());
    UpstreamChannel hopeful = null;
    for (int i = 0; i < all.size(); i++) {
      UpstreamChannel upstream = all.get((from + i) % all.size());
      if (upstream.isConnected()) {
        return upstream;
      }
      if (hopeful == null && !upstream.hasFailed()) {
        hopeful = upstream;
      }
    }
    return hopeful == null ? all.get(from) : hopeful;
  }

  /// The same member for as long as it is reachable, so that repeated scrapes come from one member.
  UpstreamChannel first() {
    return upstreams.stream().filter(UpstreamChannel::isConnected).findFirst().orElseGet(this::next);
  }

  synchronized void close() {
    closed = true;
    upstreams.forEach(upstream -> upstream.channel().shutdownNow());
  }
}
