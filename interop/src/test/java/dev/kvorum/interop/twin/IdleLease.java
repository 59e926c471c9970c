package dev.kvorum.interop.twin;

import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;

/// A lease that is not renewed. Its time after the leader's exit is how long a client of that member may stay away. The
/// applications' leases show a difference in that time only if their outage happens to end within the difference.
record IdleLease(long id) {
  private static final int SECONDS = 120;

  static IdleLease grant(Node member) {
    return new IdleLease(member.leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(SECONDS).build()).getID());
  }

  /// Waits for a leader.
  Duration timeLeft(Node member) {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    return Await.value(
        member + " reports the time of a lease",
        () -> {
          try {
            long seconds = member.leases().withDeadlineAfter(Duration.ofMillis(500)).leaseTimeToLive(request).getTTL();
            // etcd reports an endless time until its new leader has taken over the leases.
            return seconds > 2 * SECONDS ? null : Duration.ofSeconds(seconds);
          } catch (StatusRuntimeException e) {
            return null;
          }
        });
  }
}
