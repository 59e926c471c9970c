package dev.kvorum.member.access;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Digests;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.request.Request;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authenticates callers and checks their access to a method. Key permissions are checked later, on the view that is
/// read or when the entry is applied.
///
/// This member's users and roles may be stale, so it catches up before it refuses a caller. Any thread; never blocks.
public final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  private static final int FINGERPRINT_BYTES = 6;
  private static final String BEARER = "Bearer ";

  private final Supplier<AuthView> rights;
  private final SimpleTokens tokens;
  private final Credentials credentials;
  private final @Nullable SignedTokens signed;
  private final @Nullable OutsideLogins outside;
  private final LongSupplier appliedIndex;
  private final BooleanSupplier hasLeader;
  private final News news;

  /// Waits until this member has applied all entries that were committed before the call.
  @FunctionalInterface
  public interface News {
    /// Runs one of the two, at once or at the caller's home.
    void await(Caller caller, Runnable then, Consumer<EtcdException> refuse);
  }

  public Admission(
      Supplier<AuthView> rights,
      SimpleTokens tokens,
      Credentials credentials,
      @Nullable OutsideLogins outside,
      LongSupplier appliedIndex,
      BooleanSupplier hasLeader,
      News news) {
    this.rights = rights;
    this.tokens = tokens;
    this.credentials = credentials;
    this.signed = credentials.signed();
    this.outside = outside;
    this.appliedIndex = appliedIndex;
    this.hasLeader = hasLeader;
    this.news = news;
  }

  /// Checks the current permissions for `request`, ignoring the keys of leases. Returns null if it is allowed.
  public @Nullable EtcdError refusal(Request request, Caller caller) {
    return rights.get().isEnabled() ? judge(caller).refusal(request) : null;
  }

  /// The caller's current rights, without regard to the keys of leases.
  public PermissionCheck judge(Caller caller) {
    AuthView now = rights.get();
    return new PermissionCheck(now, caller.login().in(now), PermissionCheck.Attached.UNKNOWN);
  }

  /// Whether authentication is disabled.
  public boolean isOpen() {
    return !rights.get().isEnabled();
  }

  /// Whether [#admit] would pass `caller` on at once and unchanged, for every method.
  public boolean needsNoLookAt(Caller caller) {
    return caller.token() == null && isOpen();
  }

  /// Passes the authenticated caller to `in` if `access` allows the call, and otherwise to `refuse`.
  public void admit(
      Access access, Caller caller, Consumer<Caller> in, BiConsumer<Caller, EtcdException> refuse) {
    // without a leader the member cannot catch up, and a stray token must not block a request that needs none
    if (access != Access.ANYBODY && isOpen() && showsNewerToken(caller) && hasLeader.getAsBoolean()) {
      Runnable decide = () -> decide(access, caller, in, refuse);
      news.await(
          caller,
          decide,
          why -> {
            if (caller.hasEnded()) {
              refuse.accept(caller, why);
            } else {
              decide.run();
            }
          });
    } else {
      decide(access, caller, in, refuse);
    }
  }

  /// Whether the password of a login is for [#admitLogin].
  public boolean isOutsideToken(String password) {
    return credentials.isOutsideToken(password);
  }

  /// Like [#admit], for a login with an outside token as its password.
  ///
  /// @param user whom the client expects to be; empty for any user
  public void admitLogin(
      String user, String token, Caller caller, Consumer<Caller> in, BiConsumer<Caller, EtcdException> refuse) {
    Reply<Login> reply = Reply.of(login -> in.accept(caller.as(login)), why -> refuse.accept(caller, why));
    Runnable decide =
        () -> {
          if (isOpen()) {
            reply.refuse(EtcdException.of(EtcdError.AUTH_NOT_ENABLED));
          } else {
            Objects.requireNonNull(outside).byToken(token, user, caller, EtcdError.AUTH_FAILED, reply);
          }
        };
    if (isOpen()) {
      news.await(caller, decide, reply::refuse);
    } else {
      decide.run();
    }
  }

  /// Whether the token may come from a member that has already applied AuthEnable.
  private boolean showsNewerToken(Caller caller) {
    String token = tokenOf(caller);
    if (token == null || credentials.isOutsideToken(token)) {
      return false;
    }
    if (signed == null) {
      return SimpleTokens.mayBeToCome(token, appliedIndex.getAsLong());
    }
    var who = signed.verify(token);
    return who != null && who.authRevision() >= rights.get().revision(); // AuthEnable does not raise the revision
  }

  private void decide(
      Access access, Caller caller, Consumer<Caller> in, BiConsumer<Caller, EtcdException> refuse) {
    if (access == Access.ANYBODY || isOpen()) {
      in.accept(caller);
      return;
    }
    recognize(
        caller,
        known -> {
          known.trace().signedIn(known.login().user());
          EtcdError refusal = access.refusal(judge(known));
          if (refusal == null) {
            in.accept(known);
          } else if (refusal == EtcdError.USER_EMPTY) {
            refuse.accept(known, EtcdException.of(refusal));
          } else {
            judgeAgain(access, known, refusal, in, refuse);
          }
        },
        why -> refuse.accept(caller, why));
  }

  private void judgeAgain(
      Access access,
      Caller known,
      EtcdError first,
      Consumer<Caller> in,
      BiConsumer<Caller, EtcdException> refuse) {
    news.await(
        known,
        () -> {
          EtcdError refusal = access.refusal(judge(known));
          if (refusal == null) {
            in.accept(known);
          } else {
            refuse.accept(known, EtcdException.of(refusal));
          }
        },
        why -> refuse.accept(known, EtcdException.of(first)));
  }

  /// Adds the login to `caller`. Without a token or certificate, the login is [Login#NOBODY].
  public void recognize(Caller caller, Consumer<Caller> known, Consumer<EtcdException> refuse) {
    String token = tokenOf(caller);
    if (outside != null) {
      Reply<Login> reply = Reply.of(login -> known.accept(caller.as(login)), refuse);
      if (token == null && outside.tryCertificate(caller, reply)) {
        return;
      }
      if (token != null && credentials.isOutsideToken(token)) {
        outside.byToken(token, "", caller, EtcdError.INVALID_AUTH_TOKEN, reply);
        return;
      }
    }
    if (token == null) {
      String name = caller.certificateName();
      known.accept(name == null ? caller : caller.as(new Login(name, 0)));
      return;
    }
    Login login = login(token);
    if (login != null) {
      known.accept(caller.as(login));
    } else if (signed == null && SimpleTokens.mayBeToCome(token, appliedIndex.getAsLong())) {
      news.await(
          caller,
          () -> {
            Login late = login(token);
            if (late == null) {
              refuse(token, refuse);
            } else {
              known.accept(caller.as(late));
            }
          },
          refuse);
    } else {
      refuse(token, refuse);
    }
  }

  private static @Nullable String tokenOf(Caller caller) {
    String given = caller.token();
    return given != null && given.startsWith(BEARER) ? given.substring(BEARER.length()) : given;
  }

  private @Nullable Login login(String token) {
    if (signed != null) {
      var who = signed.verify(token);
      return who == null ? null : new Login(who.user(), who.authRevision());
    }
    String user = tokens.userOf(token);
    return user == null ? null : new Login(user, 0);
  }

  private static void refuse(String token, Consumer<EtcdException> refuse) {
    LOG.atWarn().addKeyValue("token-fingerprint", fingerprint(token)).log("invalid auth token");
    refuse.accept(EtcdException.of(EtcdError.INVALID_AUTH_TOKEN));
  }

  /// Identifies a token in the log without revealing it.
  private static String fingerprint(String token) {
    byte[] hash = Digests.sha256().digest(token.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(hash, 0, FINGERPRINT_BYTES);
  }
}
