package dev.kvorum.client.rpc;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Which failed calls are made again: calls that no server has processed, and calls whose repetition changes nothing.
/// It is public only for the embedded server, and is not meant for applications.
public final class RetryRules {
  /// How often a call is made at most.
  static final int ATTEMPTS_MAX = 100;

  private static final long WAIT_NANOS = 25_000_000;

  /// The methods that are safe to retry.
  private static final Set<String> REPEATABLE =
      Set.of(
          "etcdserverpb.KV/Range",
          "etcdserverpb.Lease/LeaseTimeToLive",
          "etcdserverpb.Lease/LeaseLeases",
          "etcdserverpb.Cluster/MemberList",
          "etcdserverpb.Maintenance/Alarm",
          "etcdserverpb.Maintenance/Status",
          "etcdserverpb.Maintenance/Hash",
          "etcdserverpb.Maintenance/HashKV",
          "etcdserverpb.Maintenance/MoveLeader",
          "etcdserverpb.Auth/Authenticate",
          "etcdserverpb.Auth/UserList",
          "etcdserverpb.Auth/UserGet",
          "etcdserverpb.Auth/RoleGet",
          "etcdserverpb.Auth/RoleList");

  private RetryRules() {}

  /// @param isOnce whether what may have been done is never repeated
  /// @param endpoints how many members there are to try
  static boolean allow(String method, boolean isOnce, CallException failure, int endpoints) {
    // a member that finds no leader ends a proposal with a deadline of its own
    boolean hasMemberTimedOut = failure.code() == GrpcCode.DEADLINE_EXCEEDED && failure.reached();
    if (failure.code() != GrpcCode.UNAVAILABLE && !hasMemberTimedOut) {
      // a learner may have been asked among voters
      return endpoints > 1 && failure.text().equals(EtcdError.NOT_SUPPORTED_FOR_LEARNER.message());
    }
    return !failure.reached() || !isOnce && (REPEATABLE.contains(method) || method.startsWith("inspectpb."));
  }

  /// Whether a call was refused for its token alone, so that a new one may help.
  public static boolean blamesToken(String text) {
    return text.endsWith(EtcdError.INVALID_AUTH_TOKEN.message())
        || text.endsWith(EtcdError.AUTH_OLD_REVISION.message())
        || text.endsWith(EtcdError.USER_EMPTY.message());
  }

  /// How long to wait before an attempt, the first being 0: nothing until a majority has been tried.
  static long waitNanos(int attempt, int endpoints) {
    return attempt % (endpoints / 2 + 1) == 0
        ? (long) (WAIT_NANOS * ThreadLocalRandom.current().nextDouble(0.9, 1.1))
        : 0;
  }
}
