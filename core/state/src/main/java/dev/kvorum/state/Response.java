package dev.kvorum.state;

import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.state.request.AuthRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to an applied request. The cluster ID, member ID and term are added during encoding.
///
/// Key values are the stored bytes of `mvccpb.KeyValue`, read-only, taken over as they are. Records that hold such
/// arrays compare by identity: compare what they encode to.
public sealed interface Response {
  /// The store's revision for the header: after the change if there was one, else the current one.
  long revision();

  /// An answer to an operation inside a txn.
  sealed interface Op permits Range, Put, DeleteRange, Txn, Nothing {}

  /// @param kvs encoded `KeyValue`s in the order asked for
  /// @param more the limit cut something off
  /// @param count keys in the range, whatever limit and filters did
  record Range(long revision, byte[][] kvs, boolean more, long count) implements Response, Op {}

  /// @param prevKv the encoded `KeyValue` before, if asked for and there was one
  record Put(long revision, byte @Nullable [] prevKv) implements Response, Op {}

  /// @param prevKvs encoded `KeyValue`s in key order, if asked for
  record DeleteRange(long revision, long deleted, byte[][] prevKvs) implements Response, Op {}

  /// @param responses one per operation of the branch that ran
  record Txn(long revision, boolean succeeded, List<Op> responses) implements Response, Op {}

  /// The answer to an operation that asked for nothing.
  record Nothing() implements Op {
    public static final Nothing INSTANCE = new Nothing();
  }

  record Compact(long revision) implements Response {}

  /// @param ttlSeconds what was granted, which may be more than what was asked for
  record LeaseGrant(long revision, long id, long ttlSeconds) implements Response {}

  record LeaseRevoke(long revision) implements Response {}

  record LeaseCheckpoint(long revision) implements Response {}

  /// @param authRevision see [dev.kvorum.state.auth.AuthView#revision]
  record AuthStatus(long revision, boolean enabled, long authRevision) implements Response {}

  /// @param token by which members know the user from now on, if they use such tokens
  record SignedIn(long revision, Identity who, String token) implements Response {
    /// Omits the token, which must not be logged.
    @Override
    public String toString() {
      return "SignedIn[revision=" + revision + ", who=" + who + "]";
    }
  }

  /// Of users, of roles, or of the roles of one user.
  record Names(long revision, List<String> names) implements Response {}

  /// Of a role.
  record Permissions(long revision, List<AuthRequest.Permission> permissions) implements Response {}

  record Alarm(long revision, List<AlarmMember> alarms) implements Response {}

  /// An empty response, for the members' internal requests.
  record Done(long revision) implements Response {}
}
