package dev.kvorum.state.auth;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeySpans;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks a user's permissions for a request. Only this class knows which keys a request reads and writes.
///
/// The whole request is checked: both branches of a txn, nested txns, and previous values if they are requested.
/// Attaching a key to a lease needs write permission for the lease's other keys, because its end deletes them. The
/// switches are exhaustive, so a request without a rule does not compile.
///
/// Every member checks an entry when it applies it, and all must get the same result, so the rules are exactly etcd's.
/// A proposer may also check earlier, with the users and roles that it has.
///
/// Source: etcd's `server/etcdserver/apply/auth.go`, `server/auth/store.go`.
public final class PermissionCheck {
  private final AuthView view;
  private final Identity who;
  private final Attached attached;
  private final @Nullable Rights rights;

  /// The keys that are attached to leases.
  @FunctionalInterface
  public interface Attached {
    /// For checks without access to the leases. It allows every lease.
    Attached UNKNOWN = (lease, spans) -> true;

    /// @return whether all keys of `lease` lie in `spans`; true for an unknown lease
    boolean allIn(long lease, KeySpans spans);
  }

  public PermissionCheck(AuthView view, Identity who, Attached attached) {
    this.view = view;
    this.who = who;
    this.attached = attached;
    this.rights = view.isEnabled() ? view.rights(who.user()) : null;
  }

  /// The error for `request`; null when it is allowed.
  public @Nullable EtcdError refusal(Request request) {
    if (!view.isEnabled()) {
      return null;
    }
    return switch (request) {
      case Request.Range range -> reading(range.keys());
      case Request.Put put -> putting(put);
      case Request.DeleteRange delete -> deleting(delete);
      case Request.Txn txn -> changing(txn);
      case Request.LeaseRevoke revoke -> writingKeysOf(revoke.id());
      case AuthRequest.Change ignored -> ruling();
      case AuthRequest.UserList ignored -> ruling();
      case AuthRequest.RoleList ignored -> ruling();
      case AuthRequest.UserGet get -> get.name().equals(who.user()) ? null : ruling();
      case AuthRequest.RoleGet get -> has(get.role()) ? null : ruling();
      case AuthRequest.Status ignored -> null;
      case AuthRequest.Authenticate ignored -> null;
      // Access to these is checked before the proposal.
      case Request.Compact ignored -> null;
      case Request.LeaseGrant ignored -> null;
      case Request.LeaseCheckpoint ignored -> null;
      case Request.Alarm ignored -> null;
      case Request.ClusterVersionSet ignored -> null;
      case Request.MemberAttributesSet ignored -> null;
      case Request.DowngradeInfoSet ignored -> null;
      case Request.DowngradeVersionTest ignored -> null;
      case Request.LegacyV2 ignored -> null;
    };
  }

  /// Requires the role `root`. Returns null if the user is allowed.
  public @Nullable EtcdError ruling() {
    if (!view.isEnabled() || isRoot()) {
      return null;
    }
    if (who.user().isEmpty()) {
      return EtcdError.USER_EMPTY;
    }
    return rights == null ? EtcdError.USER_NOT_FOUND : EtcdError.PERMISSION_DENIED;
  }

  /// Requires an authenticated user. Returns null if the user is allowed.
  public @Nullable EtcdError signedIn() {
    return view.isEnabled() && who.isNobody() ? EtcdError.USER_EMPTY : null;
  }

  public @Nullable EtcdError reading(KeyRange keys) {
    EtcdError unfit = unfit();
    boolean may = !view.isEnabled() || rights != null && rights.mayRead(keys);
    return unfit != null || may ? unfit : EtcdError.PERMISSION_DENIED;
  }

  /// The parts of the interval `keys` that the user may read, in order.
  ///
  /// @throws EtcdException if the user has to sign in
  public List<KeyRange> readableParts(KeyRange keys) {
    return parts(keys, Rights::readable);
  }

  /// As [#readableParts].
  public List<KeyRange> writableParts(KeyRange keys) {
    return parts(keys, Rights::writable);
  }

  private List<KeyRange> parts(KeyRange keys, Function<Rights, KeySpans> allowed) {
    EtcdError unfit = unfit();
    if (unfit != null) {
      throw EtcdException.of(unfit);
    }
    if (!view.isEnabled() || isRoot()) {
      return List.of(keys);
    }
    return rights == null ? List.of() : allowed.apply(rights).within(keys);
  }

  public @Nullable EtcdError writing(KeyRange keys) {
    EtcdError unfit = unfit();
    boolean may = !view.isEnabled() || rights != null && rights.mayWrite(keys);
    return unfit != null || may ? unfit : EtcdError.PERMISSION_DENIED;
  }

  /// Revoking a lease, or attaching a key to it, needs write permission for all its keys.
  public @Nullable EtcdError writingKeysOf(long lease) {
    return eachKeyOf(lease, Rights::writable);
  }

  public @Nullable EtcdError readingKeysOf(long lease) {
    return eachKeyOf(lease, Rights::readable);
  }

  private @Nullable EtcdError eachKeyOf(long lease, Function<Rights, KeySpans> allowed) {
    if (!view.isEnabled() || isRoot()) {
      return null;
    }
    EtcdError unfit = unfit();
    KeySpans may = unfit == null && rights != null ? allowed.apply(rights) : new KeySpans();
    return attached.allIn(lease, may) ? null : unfit == null ? EtcdError.PERMISSION_DENIED : unfit;
  }

  /// The error that denies this user all keys; null if access depends on the keys.
  private @Nullable EtcdError unfit() {
    if (!view.isEnabled()) {
      return null;
    }
    if (who.isNobody()) {
      return EtcdError.USER_EMPTY;
    }
    boolean old = Long.compareUnsigned(who.authRevision(), view.revision()) < 0;
    return old ? EtcdError.AUTH_OLD_REVISION : null;
  }

  private boolean isRoot() {
    return rights != null && rights.isRoot();
  }

  private boolean has(String role) {
    User user = view.user(who.user());
    return user != null && user.has(role);
  }

  private @Nullable EtcdError putting(Request.Put put) {
    KeyRange key = KeyRange.single(put.key());
    EtcdError refusal = writing(key);
    if (refusal == null && put.prevKv()) {
      refusal = reading(key);
    }
    return refusal == null && put.lease() != 0 ? writingKeysOf(put.lease()) : refusal;
  }

  private @Nullable EtcdError deleting(Request.DeleteRange delete) {
    EtcdError refusal = writing(delete.keys());
    return refusal == null && delete.prevKv() ? reading(delete.keys()) : refusal;
  }

  /// Both branches must be allowed, so that an error does not reveal the result of the comparison.
  private @Nullable EtcdError changing(Request.Txn txn) {
    for (Compare compare : txn.compares()) {
      EtcdError refusal = reading(compare.keys());
      if (refusal != null) {
        return refusal;
      }
    }
    EtcdError refusal = anyOf(txn.success());
    return refusal == null ? anyOf(txn.failure()) : refusal;
  }

  private @Nullable EtcdError anyOf(List<Op> branch) {
    for (Op op : branch) {
      EtcdError refusal = switch (op) {
        case Request.Range range -> reading(range.keys());
        case Request.Put put -> putting(put);
        case Request.DeleteRange delete -> deleting(delete);
        case Request.Txn txn -> changing(txn);
        case Request.Unset ignored -> null;
      };
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }
}
