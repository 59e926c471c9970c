package dev.kvorum.state;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.state.ApplyOutcome.Result;
import dev.kvorum.state.auth.AuthStore;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.User;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.state.request.AuthRequest;
import java.util.List;

/// Applies requests about users and roles for [Applier], after the permission check.
final class AuthApplier {
  private final Backend backend;
  private final AuthStore store;

  AuthApplier(Backend backend, AuthStore store) {
    this.backend = backend;
    this.store = store;
  }

  /// @param revision of the keys
  ApplyOutcome apply(AuthRequest request, long revision) {
    try {
      return switch (request) {
        case AuthRequest.Change change -> change(change, revision);
        case AuthRequest.Question question -> ApplyOutcome.answered(answer(question, revision), revision);
        case AuthRequest.Authenticate authenticate -> signIn(authenticate, revision);
      };
    } catch (EtcdException refusal) {
      return ApplyOutcome.refused(refusal, revision);
    }
  }

  private ApplyOutcome change(AuthRequest.Change change, long revision) {
    AuthView before = store.view();
    store.apply(backend.batch(), change);
    AuthView now = store.view();
    if (now.revision() == before.revision() && now.isEnabled() == before.isEnabled()) {
      return ApplyOutcome.answered(new Response.Done(revision), revision);
    }
    Effect changed = new Effect.AuthChanged(change, now);
    List<Effect> effects = switch (change) {
      case AuthRequest.UserDelete delete -> List.of(changed, new Effect.SignedOut(delete.name()));
      case AuthRequest.UserChangePassword password -> List.of(changed, new Effect.SignedOut(password.name()));
      default -> List.of(changed);
    };
    return new ApplyOutcome(new Result.Answered(new Response.Done(revision)), revision, Changes.NONE, effects);
  }

  private Response answer(AuthRequest.Question question, long revision) {
    return switch (question) {
      case AuthRequest.Status ignored ->
          new Response.AuthStatus(revision, store.view().isEnabled(), store.view().revision());
      case AuthRequest.UserGet get -> new Response.Names(revision, store.user(get.name()).roles());
      case AuthRequest.UserList ignored -> new Response.Names(revision, store.userNames());
      case AuthRequest.RoleList ignored -> new Response.Names(revision, store.roleNames());
      case AuthRequest.RoleGet get -> new Response.Permissions(revision, store.permissions(get.role()));
    };
  }

  /// The proposer has checked the password. Every member builds the same token from the proposer's random part and, as
  /// etcd does, the index before the entry's.
  private ApplyOutcome signIn(AuthRequest.Authenticate request, long revision) {
    AuthView view = store.view();
    if (!view.isEnabled()) {
      return ApplyOutcome.refused(EtcdError.AUTH_NOT_ENABLED, revision);
    }
    User user = view.user(request.name());
    if (user == null || user.noPassword()) {
      return ApplyOutcome.refused(EtcdError.AUTH_FAILED, revision);
    }
    String token = request.simpleToken() + "." + (backend.batch().consistentIndex() - 1);
    return ApplyOutcome.answered(
        new Response.SignedIn(revision, view.identity(user.name()), token), revision,
        new Effect.SignedIn(user.name(), token));
  }
}
