package dev.kvorum.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.lease.RenewalStream;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Renews leases for clients, so that members hold no stream for each, and get one renewal for a lease that many
/// clients renew.
///
/// A request that arrives during a renewal of its lease shares the *next* renewal, because its TTL must count from no
/// earlier than its arrival. Each renewal is a call of its own, because etcd answers one stream's requests one by one.
///
/// All of it is owned by one loop.
final class SharedLeases implements ServerCallHandler<byte[], byte[]> {
  static final String METHOD = "etcdserverpb.Lease/LeaseKeepAlive";

  /// Longer than a member takes to say that it has no leader.
  private static final long PATIENCE_SECONDS = 10;

  /// Further renewals wait in the proxy, where they take less memory than a call.
  private static final int CALLS_MAX = 1_024;

  private final Members members;
  private final MemoryBudget memory;
  private final EventExecutor home;
  private final Set<Renewal> running = new HashSet<>();
  /// The renewals that can start when there is room for a call, oldest first.
  private final Map<Renewal, List<Waiter>> startable = new LinkedHashMap<>();
  /// For running renewals, the requests that wait for the next one.
  private final Map<Renewal, List<Waiter>> following = new LinkedHashMap<>();

  private record Renewal(ClientMetadata metadata, LeaseKeepAliveRequest request) {}

  private record Waiter(Metadata headers, Reply<Encoded> reply) {}

  SharedLeases(Members members, MemoryBudget memory, EventExecutor home) {
    this.members = members;
    this.memory = memory;
    this.home = home;
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> client, Metadata headers) {
    client.sendHeaders(new Metadata());
    ClientStream stream = new ClientStream(client, headers);
    stream.onReady();
    return stream;
  }

  private void add(Renewal renewal, Waiter waiter) {
    (running.contains(renewal) ? following : startable).computeIfAbsent(renewal, _ -> new ArrayList<>()).add(waiter);
    startCalls();
  }

  private void startCalls() {
    while (running.size() < CALLS_MAX && !startable.isEmpty()) {
      Renewal renewal = startable.keySet().iterator().next();
      start(renewal, Objects.requireNonNull(startable.remove(renewal)));
    }
  }

  private void dropCancelled(Map<Renewal, List<Waiter>> waiting) {
    for (Iterator<List<Waiter>> all = waiting.values().iterator(); all.hasNext(); ) {
      List<Waiter> waiters = all.next();
      waiters.removeIf(waiter -> waiter.reply().isCancelled());
      if (waiters.isEmpty()) {
        all.remove();
      }
    }
  }

  private void start(Renewal renewal, List<Waiter> waiters) {
    running.add(renewal);
    long startNanos = System.nanoTime();
    Metadata passedOn = new Metadata();
    passedOn.merge(waiters.getFirst().headers());
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS).withExecutor(home);
    Members.ask(
        members.call(ForwardedCalls.method(METHOD), options),
        passedOn,
        renewal.request().toByteArray(),
        answer -> {
          for (Waiter waiter : waiters) {
            waiter.reply().validFrom(startNanos);
            waiter.reply().complete(Encoded.wrap(answer));
          }
          ended(renewal);
        },
        why -> {
          GrpcCode code = Objects.requireNonNullElse(GrpcCode.ofNumber(why.getCode().value()), GrpcCode.UNKNOWN);
          EtcdException refusal = EtcdException.of(code, Objects.requireNonNullElse(why.getDescription(), ""));
          waiters.forEach(waiter -> waiter.reply().refuse(refusal));
          ended(renewal);
        });
  }

  private void ended(Renewal renewal) {
    running.remove(renewal);
    List<Waiter> next = following.remove(renewal);
    if (next != null) {
      startable.put(renewal, next);
    }
    home.execute(this::startCalls); // after the streams have taken a refusal, and cancelled their other renewals
  }

  /// A client's stream, which is pipelined as on a member.
  private final class ClientStream extends ServerCall.Listener<byte[]>
      implements RenewalStream.Transport<LeaseKeepAliveRequest> {
    private final ServerCall<byte[], byte[]> client;
    private final Metadata headers;
    private final ClientMetadata metadata;
    private final RenewalStream<LeaseKeepAliveRequest> renewals;
    private final RequestQueue requests;

    ClientStream(ServerCall<byte[], byte[]> client, Metadata headers) {
      this.client = client;
      this.headers = headers;
      this.metadata = ClientMetadata.of(headers);
      this.renewals = new RenewalStream<>(this, home, System::nanoTime, memory);
      this.requests = new RequestQueue(() -> client.request(1), home, this::handle);
    }

    @Override
    public void onMessage(byte[] message) {
      requests.add(message);
    }

    private void handle(byte[] message) {
      try {
        renewals.add(RenewalStream.parse(message));
      } catch (InvalidProtocolBufferException e) {
        renewals.endRequests(
            EtcdException.of(GrpcCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage()));
      }
    }

    @Override
    public void onReady() {
      home.execute(renewals::advance);
    }

    @Override
    public void onHalfClose() {
      requests.end(() -> renewals.endRequests(null));
    }

    @Override
    public void onCancel() {
      home.execute(this::close);
    }

    private void close() {
      if (!renewals.close().isEmpty()) {
        dropCancelled(startable);
        dropCancelled(following);
      }
    }

    @Override
    public void renew(LeaseKeepAliveRequest request, Reply<Encoded> reply) {
      add(new Renewal(metadata, request), new Waiter(headers, reply));
    }

    @Override
    public void read() {
      requests.read();
    }

    @Override
    public boolean isReady() {
      return client.isReady();
    }

    @Override
    public void send(LeaseKeepAliveRequest request, Encoded response) {
      client.sendMessage(response.toByteArray());
    }

    @Override
    public void end(@Nullable EtcdException why) {
      close();
      Status status = why == null ? Status.OK : Status.fromCodeValue(why.code().number()).withDescription(why.text());
      client.close(status, new Metadata());
    }
  }
}
