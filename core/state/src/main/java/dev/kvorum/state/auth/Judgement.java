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

/// Whether somebody may do what a request asks: the one place that knows which keys a request reads and writes.
///
/// The whole request counts: both branches of a txn and every txn nested in them, the value a key had before where it
/// is asked for, and the keys that hang on a lease already to which another is to be attached, for its end will delete
/// them.
/// Both walks are exhaustive switches, so that a request without a rule does not compile.
///
/// All members judge an entry when they apply it, by the users and roles of that moment, and must come to the same: the
/// rules are etcd's to the letter. Before that, a proposer may judge by what it knows.
///
/// Source: etcd's `server/etcdserver/apply/auth.go`, `server/auth/store.go`.
public final class Judgement {
  private final AuthView view;
  private final Identity who;
  private final Attached attached;
  private final @Nullable Rights rights;

  /// The keys that hang on leases.
  @FunctionalInterface
  public interface Attached {
    /// For who cannot know them.
    Attached UNKNOWN = (lease, spans) -> true;

    /// @return whether each of the keys of `lease`, of which an unknown one has none, lies in `spans`
    boolean allIn(long lease, KeySpans spans);
  }

  public Judgement(AuthView view, Identity who, Attached attached) {
    this.view = view;
    this.who = who;
    this.attached = attached;
    this.rights = view.isEnabled() ? view.rights(who.user()) : null;
  }

  /// What a request is refused for; null when nothing.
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
      // Who may ask for these is settled before they are proposed.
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

  /// What somebody is refused for who must be root; null when nothing.
  public @Nullable EtcdError ruling() {
    if (!view.isEnabled() || isRoot()) {
      return null;
    }
    if (who.user().isEmpty()) {
      return EtcdError.USER_EMPTY;
    }
    return rights == null ? EtcdError.USER_NOT_FOUND : EtcdError.PERMISSION_DENIED;
  }

  /// What somebody is refused for who must be known; null when nothing.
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

  /// Whoever ends a lease, or puts another key under its end, must be allowed to write all that hang on it.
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

  /// Why whoever asks may do nothing with keys, whichever they are; null when that depends on them.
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

  /// Which branch runs is nobody's to learn who may not run both.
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
