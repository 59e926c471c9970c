package dev.kvorum.client.rpc;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sends the probes that the [MemberRating] of one connection asks for. Guarded by the cluster's lock.
final class Probes {
  private static final String CHECK = "grpc.health.v1.Health/Check";
  private static final String READ = "etcdserverpb.Cluster/MemberList";
  private static final String WATCH = "etcdserverpb.Watch/Watch";

  /// `MemberListRequest.linearizable`. The call needs no permission for any key.
  private static final byte[] LINEARIZABLE = {0x08, 1};

  /// A `HealthCheckResponse`.
  private static final byte[] NOT_SERVING = {0x08, 2};

  /// etcd without a leader then refuses even the health check.
  private static final CallOptions REQUIRE_LEADER = new CallOptions(null, Map.of("hasleader", "true"));

  /// If a connection receives this much in a round, the answer to a probe may be queued behind other responses.
  private static final int BUSY_BYTES = 4096;

  final MemberRating rating = new MemberRating(System.nanoTime());
  private final Cluster cluster;
  private final Connection connection;
  private @Nullable Probe check;
  private @Nullable Probe read;
  private long receivedBytes;

  Probes(Cluster cluster, Connection connection) {
    this.cluster = cluster;
    this.connection = connection;
  }

  void received(int bytes) {
    receivedBytes += bytes;
  }

  /// Fails the probes that have had their time, and sends those that are due.
  void round(long now) {
    for (Probe probe : Arrays.asList(check, read)) {
      if (probe != null && receivedBytes < BUSY_BYTES && now - probe.begunNanos() >= MemberRating.ROUND_NANOS) {
        probe.expire();
      }
    }
    receivedBytes = 0;
    boolean hasWatch = false;
    for (Exchange exchange : connection.exchanges()) {
      hasWatch |= exchange.method.equals(WATCH);
      if (exchange.isUnary() && now - exchange.begunNanos() >= MemberRating.ROUND_NANOS) {
        rating.callWasSlow();
      }
    }
    if (rating.isCheckDue(now)) {
      check();
    }
    if (read == null && rating.isReadDue(now, hasWatch) && connection.takesCalls()) {
      read = new Probe(READ, LINEARIZABLE);
      connection.take(read);
    }
  }

  void check() {
    if (check == null && connection.takesCalls()) {
      check = new Probe(CHECK, new byte[0]);
      connection.take(check);
    }
  }

  /// Ends the watch streams, which the client then resumes on a better member.
  void moveWatches() {
    for (Exchange exchange : connection.exchanges()) {
      if (exchange.method.equals(WATCH)) {
        String text = "another member is nearer or healthier than " + connection.endpoint();
        exchange.end(new CallException(GrpcCode.UNAVAILABLE, text, true), true);
      }
    }
  }

  /// A call of the application has failed on this connection. A very short timeout says little about the member.
  void callFailed(Exchange exchange, CallException why) {
    long now = System.nanoTime();
    if (why.code() == GrpcCode.DEADLINE_EXCEEDED && now - exchange.begunNanos() < KeepAlive.OVERDUE_NANOS) {
      rating.callWasSlow();
    } else if (blamesMember(why)) {
      rating.callFailed(now);
      cluster.compareMembers();
    }
  }

  /// Any other refusal shows a working server, such as a proxy without the health service.
  private static boolean blamesMember(CallException why) {
    return why.code() == GrpcCode.UNAVAILABLE
        || why.code() == GrpcCode.DEADLINE_EXCEEDED
        || why.text().equals(EtcdError.NOT_SUPPORTED_FOR_LEARNER.message());
  }

  private final class Probe extends Exchange {
    private boolean isNotServing;

    Probe(String method, byte[] request) {
      super(Probes.this.cluster, method, REQUIRE_LEADER, 0);
      outgoing.add(Outgoing.framed(request));
      outgoing.finish();
    }

    @Override
    boolean isProbe() {
      return true;
    }

    @Override
    void received(byte[] message) {
      isNotServing = method.equals(CHECK) && Arrays.equals(message, NOT_SERVING);
    }

    @Override
    void ended(@Nullable CallException why) {
      boolean passed = !isNotServing && (why == null || !blamesMember(why));
      if (method.equals(READ)) {
        read = null;
        rating.readEnded(passed, System.nanoTime());
        renewTokenIfRefused(why);
      } else {
        check = null;
        checkEnded(passed);
      }
      cluster.compareMembers();
      cluster.dispatch();
    }

    private void checkEnded(boolean passed) {
      if (!passed || !hasBegun()) {
        rating.checkFailed();
        return;
      }
      rating.checkPassed(begunNanos(), System.nanoTime());
      if (rating.needsFirstSamples()) {
        check();
      }
    }

    /// A client that only watches makes no other call that would renew its token, and servers log each invalid one.
    private void renewTokenIfRefused(@Nullable CallException why) {
      Login login = cluster.login();
      if (why != null && RetryRules.blamesToken(why.text()) && !token().isEmpty() && token().equals(login.token())) {
        login.renew(token(), why.text());
        login.begin();
      }
    }

    @Override
    void sent() {}

    @Override
    boolean isFull() {
      return false;
    }
  }
}
