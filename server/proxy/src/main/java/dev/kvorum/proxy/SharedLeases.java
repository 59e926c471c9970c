package dev.kvorum.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.member.lease.RenewalStream;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Renews leases for clients, so that members hold no stream for each, and get one renewal for a lease that many
/// clients renew.
///
/// All of it is owned by one loop.
final class SharedLeases implements ServerCallAdapter.Handler {
  static final String METHOD = "etcdserverpb.Lease/LeaseKeepAlive";

  /// Longer than a member takes to say that it has no leader.
  private static final long PATIENCE_MILLIS = 10_000;

  /// As long as Go's client waits before it opens its stream again.
  private static final long NO_LEADER_PAUSE_MILLIS = 500;

  private final MemoryBudget memory;
  private final EventExecutor home;
  private final RenewalCalls calls;

  SharedLeases(Members members, MemoryBudget memory, EventExecutor home) {
    this.memory = memory;
    this.home = home;
    this.calls =
        new RenewalCalls(
            () -> new ShortCall(members, METHOD, PATIENCE_MILLIS, true, home), home,
            task -> home.schedule(task, NO_LEADER_PAUSE_MILLIS, TimeUnit.MILLISECONDS));
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCallAdapter client, Metadata headers) {
    client.sendHeaders();
    ClientStream stream = new ClientStream(client, headers);
    stream.onReady();
    return stream;
  }

  /// A client's stream, which is pipelined as on a member.
  private final class ClientStream extends ServerCall.Listener<byte[]>
      implements RenewalStream.Transport<LeaseKeepAliveRequest> {
    private final ServerCallAdapter client;
    private final Metadata headers;
    private final ClientMetadata metadata;
    private final RenewalStream<LeaseKeepAliveRequest> renewals;
    private final RequestQueue requests;

    ClientStream(ServerCallAdapter client, Metadata headers) {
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
        calls.dropCancelled();
      }
    }

    @Override
    public void renew(LeaseKeepAliveRequest request, Reply<Encoded> reply) {
      RenewalCalls.Waiter waiter = new RenewalCalls.Waiter(headers, reply, renewals::isClosed);
      calls.add(new RenewalCalls.Renewal(metadata, request.getID()), waiter);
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
      client.sendMessage(response);
    }

    @Override
    public void end(@Nullable EtcdException why) {
      close();
      Status status = why == null ? Status.OK : Status.fromCodeValue(why.code().number()).withDescription(why.text());
      client.close(status);
    }
  }
}
