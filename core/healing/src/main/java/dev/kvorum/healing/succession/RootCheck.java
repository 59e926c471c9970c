package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Digests;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.access.OutsideIdentities;
import dev.kvorum.member.access.SignedTokens;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.auth.User;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that a caller has the root role. It uses only the member's own users and roles, so it needs no quorum.
/// Thread-safe, and never blocks.
final class RootCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RootCheck.class);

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
  void check(AuthView rights, CommandRequest request, Caller caller, Consumer<Login> onUser, Reply<String> reply) {
    Reply<Login> known = Reply.of(onUser.andThen(login -> requireRoot(rights, login, reply)), reply::refuse);
    String token = caller.token() == null ? null : caller.token().replaceFirst("^Bearer ", "");
    if (!rights.isEnabled()) {
      reply.complete("");
    } else if (credentials.isOutsideToken(request.getPassword())) {
      checkOutsideToken(request.getPassword(), known);
    } else if (!request.getUser().isEmpty()) {
      checkPassword(rights, request, Reply.of(user -> known.complete(new Login(user, 0)), reply::refuse));
    } else if (token == null) {
      known.complete(ofCertificate(caller));
    } else if (credentials.isOutsideToken(token)) {
      checkOutsideToken(token, known);
    } else {
      checkSignedToken(rights, token, known);
    }
  }

  private Login ofCertificate(Caller caller) {
    OutsideIdentities outside = credentials.outside();
    OutsideIdentity mapped = outside == null ? null : outside.ofCertificate(caller.certificateUris());
    return mapped == null ? new Login(Objects.requireNonNullElse(caller.certificateName(), ""), 0) : new Login(mapped);
  }

  private void checkSignedToken(AuthView rights, String token, Reply<Login> reply) {
    SignedTokens signed = credentials.signed();
    Identity who = signed == null ? null : signed.verify(token);
    if (who == null || who.authRevision() < rights.revision()) {
      reply.refuse(EtcdException.of(EtcdError.INVALID_AUTH_TOKEN));
    } else {
      reply.complete(new Login(who.user(), 0));
    }
  }

  private void checkOutsideToken(String token, Reply<Login> reply) {
    Consumer<EtcdException> refuse =
        why -> {
          LOG.atWarn().addKeyValue("reason", why.text()).log("refused an outside identity");
          reply.refuse(why.code() == GrpcCode.UNAUTHENTICATED ? EtcdException.of(EtcdError.INVALID_AUTH_TOKEN) : why);
        };
    if (tryBeginCheck(reply)) {
      Objects.requireNonNull(credentials.outside())
          .verify(token, checks::decrementAndGet, Reply.of(identity -> reply.complete(new Login(identity)), refuse));
    }
  }

  /// @return false if `reply` has been refused
  private boolean tryBeginCheck(Reply<?> reply) {
    if (checks.incrementAndGet() <= CHECKS_MAX) {
      return true;
    }
    checks.decrementAndGet();
    reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
    return false;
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
    } else if (tryBeginCheck(reply)) {
      Reply<Boolean> result = Reply.after(checks::decrementAndGet, Reply.of(checked, reply::refuse));
      credentials.passwords().check(request.getPassword(), user.passwordHash(), result);
    }
  }

  private static void requireRoot(AuthView rights, Login login, Reply<String> reply) {
    Identity who = login.in(rights);
    EtcdError refusal = new PermissionCheck(rights, who, PermissionCheck.Attached.UNKNOWN).ruling();
    if (refusal == null) {
      reply.complete(login.user());
    } else {
      reply.refuse(EtcdException.of(refusal));
    }
  }
}
