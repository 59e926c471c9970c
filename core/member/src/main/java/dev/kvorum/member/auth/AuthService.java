package dev.kvorum.member.auth;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.access.Passwords;
import dev.kvorum.member.access.SimpleTokens;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.Response;
import dev.kvorum.state.ResponseCodec;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.User;
import dev.kvorum.state.request.AuthRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Auth RPCs. Any thread. Passwords are hashed on other threads, and only the hashes are proposed.
public record AuthService(
    ReadIndex readIndex, Proposals proposals, Supplier<AuthView> rights, Credentials credentials,
    FairPasswords passwords, LongSupplier currentRevision, Headers headers) {
  private static final Logger LOG = LoggerFactory.getLogger(AuthService.class);

  /// Whether authentication is enabled. etcd proposes this request without authenticating it; Kvorum uses ReadIndex.
  public void status(AuthRequest.Status request, Caller caller, Reply<Encoded> reply) {
    readIndex.await(
        caller,
        () -> {
          AuthView now = rights.get();
          Response status = new Response.AuthStatus(currentRevision.getAsLong(), now.isEnabled(), now.revision());
          reply.complete(ResponseCodec.encode(status, headers.responder()));
        },
        reply::refuse);
  }

  /// Handles the requests without a password. Even the reads go through the log, as in etcd.
  public void ask(AuthRequest request, Caller caller, Reply<Encoded> reply) {
    proposals.propose(caller, request, outcome -> headers.answer(outcome, reply), reply);
  }

  /// Adds a user. The password is hashed before the proposal.
  public void addUser(AuthRequest.UserAdd request, Caller caller, Reply<Encoded> reply) {
    if (request.noPassword()) {
      ask(new AuthRequest.UserAdd(request.name(), "", request.options(), ""), caller, reply);
    } else {
      hash(
          request.password(),
          caller,
          hash -> ask(new AuthRequest.UserAdd(request.name(), "", request.options(), hash), caller, reply),
          reply);
    }
  }

  /// Without a new password, the request's own hash is taken, as in etcd.
  public void changePassword(AuthRequest.UserChangePassword request, Caller caller, Reply<Encoded> reply) {
    if (request.password().isEmpty()) {
      ask(request, caller, reply);
    } else {
      hash(
          request.password(),
          caller,
          hash -> ask(new AuthRequest.UserChangePassword(request.name(), "", hash), caller, reply),
          reply);
    }
  }

  private void hash(String password, Caller caller, Consumer<String> hashed, Reply<Encoded> reply) {
    if (password.getBytes(StandardCharsets.UTF_8).length > Passwords.BYTES_MAX) {
      reply.refuse(EtcdException.of(EtcdError.PASSWORD_TOO_LONG));
      return;
    }
    passwords.hash(password, caller, hash -> hashed.accept(Base64.getEncoder().encodeToString(hash.array())), reply);
  }

  // ---- Signing in ----

  /// An outside token, which admission has verified, is its own session. So the session ends when that token does,
  /// and the log has no entry that etcd would refuse.
  public void authenticate(AuthenticateRequest request, Caller caller, Reply<Encoded> reply) {
    if (caller.login().outside() == null) {
      readIndex.await(caller, () -> checkPassword(request, caller, reply), reply::refuse);
    } else {
      Response session =
          new Response.SignedIn(currentRevision.getAsLong(), caller.login().in(rights.get()), request.getPassword());
      reply.complete(ResponseCodec.encode(session, headers.responder()));
    }
  }

  private void checkPassword(AuthenticateRequest request, Caller caller, Reply<Encoded> reply) {
    AuthView known = rights.get();
    User user = known.user(request.getName());
    EtcdError unfit = unfit(known, user);
    if (user == null || unfit != null) {
      EtcdException why = EtcdException.of(unfit == null ? EtcdError.AUTH_FAILED : unfit);
      if (unfit != EtcdError.AUTH_NOT_ENABLED) {
        LOG.atWarn()
            .addKeyValue("user", request.getName())
            .addKeyValue("error", why.text())
            .log("invalid authentication was requested");
      }
      reply.refuse(why);
      return;
    }
    Consumer<Boolean> checked =
        right -> {
          if (right) {
            signIn(request, known, caller, reply);
          } else {
            LOG.atInfo().addKeyValue("user-name", request.getName()).log("invalid password");
            reply.refuse(EtcdException.of(EtcdError.AUTH_FAILED));
          }
        };
    passwords.check(request.getPassword(), user.passwordHash(), caller, checked, reply);
  }

  private static @Nullable EtcdError unfit(AuthView known, @Nullable User user) {
    if (!known.isEnabled()) {
      return EtcdError.AUTH_NOT_ENABLED;
    }
    if (user == null) {
      return EtcdError.AUTH_FAILED;
    }
    return user.noPassword() ? EtcdError.NO_PASSWORD_USER : null;
  }

  /// The password was checked against the users in `known`. If they have changed since, it is checked again.
  private void signIn(AuthenticateRequest request, AuthView known, Caller caller, Reply<Encoded> reply) {
    String drawn = credentials.signed() == null ? SimpleTokens.draw(credentials.secrets()) : "";
    proposals.propose(
        caller,
        new AuthRequest.Authenticate(request.getName(), "", drawn),
        outcome -> {
          if (outcome.refusal() == null && rights.get().revision() != known.revision()) {
            LOG.info("revision when password checked became stale; retrying");
            checkPassword(request, caller, reply);
          } else {
            answer(outcome, reply);
          }
        },
        reply);
  }

  private void answer(ApplyOutcome outcome, Reply<Encoded> reply) {
    if (credentials.signed() == null || !(outcome.response() instanceof Response.SignedIn signedIn)) {
      headers.answer(outcome, reply);
      return;
    }
    try {
      String token = credentials.signed().sign(signedIn.who());
      Response own = new Response.SignedIn(signedIn.revision(), signedIn.who(), token);
      reply.complete(ResponseCodec.encode(own, headers.responder()));
    } catch (EtcdException verifiesOnly) {
      reply.refuse(verifiesOnly);
    }
  }
}
