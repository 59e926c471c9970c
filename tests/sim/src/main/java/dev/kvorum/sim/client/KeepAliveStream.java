package dev.kvorum.sim.client;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.member.Member;
import dev.kvorum.member.lease.RenewalStream;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.rpc.DamageGuard;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.SimHost;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's `LeaseKeepAlive` stream to a running member, which serves it with its real [RenewalStream].
public final class KeepAliveStream {
  private final Scheduler scheduler;
  private final SimHost host;
  private final Rpc.Handler<LeaseKeepAliveRequest> handler;
  private final dev.kvorum.member.request.Caller caller;
  private final RenewalStream<Request> renewals;
  private final Consumer<Response> receiver;
  private final Promise<Boolean> end;
  /// The tasks of the connection's loop. The first is running.
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Request> unread = new ArrayDeque<>();
  private boolean wantsRequest;
  private boolean halfClosed;
  private boolean reads = true;
  private @Nullable EtcdException refusal;

  private record Request(long lease, long askedNanos) {}

  /// @param askedNanos when the request reached the member's machine
  public record Response(long lease, long ttlSeconds, long askedNanos) {}

  /// @param receiver takes each response at the moment when the member sends it
  public KeepAliveStream(Node node, String client, Consumer<Response> receiver) {
    Member member = Objects.requireNonNull(node.member());
    this.host = Objects.requireNonNull(node.host());
    this.scheduler = host.scheduler();
    this.handler = new DamageGuard(member.damage()).unary(member.leases()::keepAlive);
    var from = new dev.kvorum.member.request.Caller(null, null, client, this::execute);
    this.caller = from.with(new Lifetime(null, 1)).as(Login.MEMBER);
    this.renewals = new RenewalStream<>(new Transport(), this::execute, node.clock()::nanos, member.memory());
    this.receiver = receiver;
    this.end = new Promise<>(scheduler);
    execute(renewals::advance);
  }

  /// Sends a request, and does not wait for its response.
  public void renew(long lease) {
    unread.add(new Request(lease, scheduler.now()));
    execute(this::deliver);
  }

  /// The member can send no response for so long.
  public void stopReading(long nanos) {
    reads = false;
    scheduler.after(
        nanos,
        () -> {
          reads = true;
          execute(renewals::advance);
        });
  }

  /// Closes the client's side, and waits on the running strand for the end. Cancels the stream after the timeout.
  public void finish(long timeoutNanos) {
    halfClosed = true;
    execute(this::deliver);
    end.await(timeoutNanos);
    execute(this::close);
  }

  /// Null unless the member has ended the stream with an error.
  public @Nullable EtcdException refusal() {
    return refusal;
  }

  private void close() {
    renewals.close();
    caller.lifetime().end();
  }

  private void deliver() {
    while (wantsRequest && !unread.isEmpty()) {
      wantsRequest = false;
      renewals.add(unread.remove());
    }
    if (halfClosed && unread.isEmpty()) {
      renewals.endRequests(null);
    }
  }

  private void execute(Runnable task) {
    tasks.add(task);
    if (tasks.size() == 1) {
      Caller.front(
          host,
          () -> {
            for (; !tasks.isEmpty(); tasks.remove()) {
              tasks.element().run();
            }
          });
    }
  }

  private final class Transport implements RenewalStream.Transport<Request> {
    @Override
    public void renew(Request request, Reply<Encoded> reply) {
      handler.call(LeaseKeepAliveRequest.newBuilder().setID(request.lease()).build(), caller, reply);
    }

    @Override
    public void read() {
      wantsRequest = true;
      execute(KeepAliveStream.this::deliver);
    }

    @Override
    public boolean isReady() {
      return reads;
    }

    @Override
    public void send(Request request, Encoded response) {
      long lease = EncodedFields.number(response, LeaseKeepAliveResponse.ID_FIELD_NUMBER);
      long ttlSeconds = EncodedFields.number(response, LeaseKeepAliveResponse.TTL_FIELD_NUMBER);
      receiver.accept(new Response(lease, ttlSeconds, request.askedNanos()));
    }

    @Override
    public void end(@Nullable EtcdException why) {
      refusal = why;
      close();
      end.keep(true);
    }
  }
}
