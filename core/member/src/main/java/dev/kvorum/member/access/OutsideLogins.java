package dev.kvorum.member.access;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Clock;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.FairSlots;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.Resource;
import dev.kvorum.state.auth.AuthView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns an outside token or a certificate's URI into a [Login], and logs why it does not. Clients take turns at the
/// verification of new tokens. Any thread; never blocks.
public final class OutsideLogins {
  private static final Logger LOG = LoggerFactory.getLogger(OutsideLogins.class);
  private static final int WAITING_MAX = 4_096;
  private static final long VERIFY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int LOGGED_MAX = 4_096;

  private final OutsideIdentities identities;
  private final Supplier<AuthView> rights;
  private final Admission.News news;
  private final FairSlots slots;
  private final Clock clock;
  /// The hashes of the recent log lines.
  private final Set<Integer> logged = ConcurrentHashMap.newKeySet();
  private volatile long loggedSinceNanos;

  /// @param threads how many tokens may be verified at a time
  public OutsideLogins(
      OutsideIdentities identities, Supplier<AuthView> rights, Admission.News news, Fairness fairness, int threads) {
    this.identities = identities;
    this.rights = rights;
    this.news = news;
    this.slots = new FairSlots(fairness, Resource.PASSWORDS, () -> threads, WAITING_MAX);
    this.clock = fairness.clock();
    this.loggedSinceNanos = clock.nanos();
  }

  /// @return false if the certificate has no mapped URI, and `reply` stays unused
  boolean tryCertificate(Caller caller, Reply<Login> reply) {
    List<String> uris = caller.certificateUris();
    OutsideIdentity identity = identities.ofCertificate(uris);
    if (identity != null) {
      requireUser(identity, caller, EtcdError.PERMISSION_DENIED, reply);
    } else if (!uris.isEmpty() && caller.certificateName() == null) {
      String reason = uris.size() == 1 ? " is not mapped to a user" : " is one of several URIs in its certificate";
      log(caller, EtcdError.USER_EMPTY, uris.getFirst() + reason);
    }
    return identity != null;
  }

  /// @param user whom the client expects to be; empty for any user
  /// @param refusal what a client with a bad token is told. Only the log has the reason
  /// @param reply is called at once, or at the caller's home
  void byToken(String token, String user, Caller caller, EtcdError refusal, Reply<Login> reply) {
    Consumer<OutsideIdentity> accept =
        identity -> {
          if (user.isEmpty() || user.equals(identity.user())) {
            requireUser(identity, caller, refusal, reply);
          } else {
            String mapping = identity.name() + " is mapped to " + identity.user();
            log(caller, refusal, mapping + ", but the login names another user");
            reply.refuse(EtcdException.of(refusal));
          }
        };
    Consumer<EtcdException> refuse =
        why -> {
          if (why.error() == null) {
            log(caller, refusal, why.text());
          }
          reply.refuse(why.code() == GrpcCode.UNAUTHENTICATED ? EtcdException.of(refusal) : why);
        };
    OutsideIdentity known = identities.ofVerifiedToken(token);
    if (known != null) {
      accept.accept(known);
    } else {
      Reply<OutsideIdentity> verified = untilEnd(caller, Reply.on(caller.home(), accept, refuse));
      slots.submit(caller, 1, VERIFY_NANOS, end -> identities.verify(token, end, verified), verified::refuse);
    }
  }

  /// A wait for an issuer's keys must not keep the request of a client that has gone.
  private static Reply<OutsideIdentity> untilEnd(Caller caller, Reply<OutsideIdentity> reply) {
    AtomicReference<@Nullable Reply<OutsideIdentity>> waiting = new AtomicReference<>(reply);
    Reply<OutsideIdentity> once =
        Reply.of(
            identity -> Optional.ofNullable(waiting.getAndSet(null)).ifPresent(first -> first.complete(identity)),
            why -> Optional.ofNullable(waiting.getAndSet(null)).ifPresent(first -> first.refuse(why)));
    caller.lifetime().whenEnded(() -> once.refuse(EtcdException.of(EtcdError.CONTEXT_CANCELED)));
    return once;
  }

  /// This member may not have applied the user's creation yet.
  private void requireUser(OutsideIdentity identity, Caller caller, EtcdError refusal, Reply<Login> reply) {
    Runnable decide =
        () -> {
          String objection = identity.objection(rights.get());
          if (objection == null) {
            reply.complete(new Login(identity));
          } else {
            log(caller, refusal, identity.name() + ": " + objection);
            reply.refuse(EtcdException.of(refusal));
          }
        };
    if (identity.objection(rights.get()) == null) {
      decide.run();
    } else {
      news.await(caller, decide, reply::refuse);
    }
  }

  /// Clients repeat a refused call at once, so each connection gets one line for each reason and interval.
  private void log(Caller caller, EtcdError refusal, String reason) {
    long now = clock.nanos();
    if (logged.size() >= LOGGED_MAX || now - loggedSinceNanos >= LOG_INTERVAL_NANOS) {
      logged.clear();
      loggedSinceNanos = now;
    }
    if (logged.add(Objects.hash(caller.remote(), refusal.message(), reason))) {
      LOG.atWarn().addKeyValue("remote-addr", caller.remote()).addKeyValue("reason", reason)
          .log("refused an outside identity");
    }
  }
}
