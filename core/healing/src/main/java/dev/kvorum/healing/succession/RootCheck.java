package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Digests;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.access.SignedTokens;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.auth.User;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks that a caller has the root role. It uses only the member's own users and roles, so it needs no quorum.
/// Thread-safe, and never blocks.
final class RootCheck {
  /// These checks bypass the fair queue of logins, so they must not fill the threads that both use.
  private static final int CHECKS_MAX = 4;

  private final AtomicInteger checks = new AtomicInteger();
  private final Credentials credentials;
  /// A command makes many calls, and bcrypt is slow by design.
  private volatile @Nullable Accepted last;

  private record Accepted(Bytes storedHash, Bytes passwordDigest) {}

  RootCheck(Credentials credentials) {
    this.credentials = credentials;
  }

  /// @param onUser hears who the caller is, also if that user is then refused
  /// @param reply gets the user; an empty name while authentication is disabled
  void check(AuthView rights, CommandRequest request, Caller caller, Consumer<String> onUser, Reply<String> reply) {
    Consumer<String> known = onUser.andThen(user -> requireRoot(rights, user, reply));
    String token = caller.token();
    SignedTokens signed = credentials.signed();
    if (!rights.isEnabled()) {
      reply.complete("");
    } else if (!request.getUser().isEmpty()) {
      checkPassword(rights, request, Reply.of(known, reply::refuse));
    } else if (token != null) {
      Identity who = signed == null ? null : signed.verify(token.replaceFirst("^Bearer ", ""));
      if (who == null || who.authRevision() < rights.revision()) {
        reply.refuse(EtcdException.of(EtcdError.INVALID_AUTH_TOKEN));
      } else {
        known.accept(who.user());
      }
    } else {
      known.accept(Objects.requireNonNullElse(caller.certificateName(), ""));
    }
  }

  private void checkPassword(AuthView rights, CommandRequest request, Reply<String> reply) {
    User user = rights.user(request.getUser());
    if (user == null || user.noPassword()) {
      reply.refuse(EtcdException.of(EtcdError.AUTH_FAILED));
      return;
    }
    Bytes digest = Bytes.wrap(Digests.sha256().digest(request.getPasswordBytes().toByteArray()));
    Accepted shown = new Accepted(user.passwordHash(), digest);
    Consumer<Boolean> checked =
        isRight -> {
          if (isRight) {
            last = shown;
            reply.complete(user.name());
          } else {
            reply.refuse(EtcdException.of(EtcdError.AUTH_FAILED));
          }
        };
    if (shown.equals(last)) {
      checked.accept(true);
    } else if (checks.incrementAndGet() > CHECKS_MAX) {
      checks.decrementAndGet();
      reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
    } else {
      Reply<Boolean> result = Reply.after(checks::decrementAndGet, Reply.of(checked, reply::refuse));
      credentials.passwords().check(request.getPassword(), user.passwordHash(), result);
    }
  }

  private static void requireRoot(AuthView rights, String user, Reply<String> reply) {
    Identity who = new Login(user, 0).in(rights);
    EtcdError refusal = new PermissionCheck(rights, who, PermissionCheck.Attached.UNKNOWN).ruling();
    if (refusal == null) {
      reply.complete(user);
    } else {
      reply.refuse(EtcdException.of(refusal));
    }
  }
}
