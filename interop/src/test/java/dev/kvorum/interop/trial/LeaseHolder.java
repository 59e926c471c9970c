package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.model.Answer;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A client that holds a lease with a key on it, as sessions, locks and elections do, and renews it whenever it can. It
/// must never lose it, whatever happens to the members.
final class LeaseHolder {
  private final int number;
  private final int ttlSeconds;
  private final Cluster cluster;
  private final History history;
  private final SplittableRandom random;
  /// 0 before it is granted. An id whose grant was not answered is not used again.
  private volatile long lease;
  private long tried;
  private long dueNanos = System.nanoTime();
  private volatile boolean held;

  LeaseHolder(int number, int ttlSeconds, Cluster cluster, History history, SplittableRandom random) {
    this.number = number;
    this.ttlSeconds = ttlSeconds;
    this.cluster = cluster;
    this.history = history;
    this.random = random;
  }

  /// The key that lives as long as the lease.
  ByteString key() {
    return ByteString.copyFromUtf8("lease/" + number);
  }

  boolean isHolding() {
    return held;
  }

  /// Grants or renews the lease, if that is due.
  void step() throws InterruptedException {
    if (System.nanoTime() - dueNanos >= 0) {
      dueNanos = System.nanoTime() + stepNanos();
    }
  }

  /// @return the time until the next step
  private long stepNanos() throws InterruptedException {
    List<Node> up = cluster.up();
    if (up.isEmpty()) {
      return 50_000_000;
    }
    Node node = up.get(random.nextInt(up.size()));
    boolean done = lease == 0 ? grant(node) : !held ? hold(node) : renew(node);
    return done ? TimeUnit.SECONDS.toNanos(ttlSeconds) / 3 : 50_000_000;
  }

  private boolean grant(Node node) {
    long id = number + 1_000 * ++tried;
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build();
    if (history.grant(number, node, grant, 10_000) == null) {
      return false;
    }
    lease = id;
    return hold(node);
  }

  private boolean hold(Node node) {
    PutRequest put =
        PutRequest.newBuilder().setKey(key()).setValue(history.freshValue(number)).setLease(lease).build();
    held = history.put(number, node, put, 10_000) instanceof Answer.Put;
    return held;
  }

  /// The deadline covers the write, too: a member that waits for a snapshot takes connections and does not serve them.
  private boolean renew(Node node) throws InterruptedException {
    BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
        LeaseGrpc.newBlockingV2Stub(node.channel()).withDeadlineAfter(1, TimeUnit.SECONDS).leaseKeepAlive();
    try {
      call.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      @Nullable LeaseKeepAliveResponse renewed = call.read();
      if (renewed != null && renewed.getTTL() <= 0) {
        throw new Finding.Found("leases live", key().toStringUtf8() + " of " + ttlSeconds + " s is gone, says " + node);
      }
      return renewed != null;
    } catch (StatusException | StatusRuntimeException e) {
      return false;
    } finally {
      call.cancel("heard", null);
    }
  }
}
