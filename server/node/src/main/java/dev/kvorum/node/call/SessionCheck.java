package dev.kvorum.node.call;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Clock;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.member.request.RequestTrace;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Ends a stream when its outside token expires, or when its identity no longer maps to the same user. Owned by the
/// call's loop.
final class SessionCheck {
  private static final long INTERVAL_MILLIS = 5_000;

  /// Clients open the stream again after this code, and log in for that.
  private static final EtcdException ENDED =
      EtcdException.of(GrpcCode.UNAVAILABLE, "etcdserver: the session of this stream has ended; log in again");

  private final Admission admission;
  private final Clock clock;
  private final Caller caller;
  private final CallLoop loop;
  private final OutsideIdentity identity;
  private final Consumer<EtcdException> end;
  private Cancellable timer = () -> {};
  private boolean isAsking;

  SessionCheck(
      CallServices services, Caller caller, CallLoop loop, OutsideIdentity identity, Consumer<EtcdException> end) {
    this.admission = services.admission();
    this.clock = services.stats().clock();
    this.caller = caller.with(RequestTrace.NONE);
    this.loop = loop;
    this.identity = identity;
    this.end = end;
  }

  void start() {
    schedule();
    caller.lifetime().whenEnded(() -> loop.dispatch(() -> timer.cancel()));
  }

  private void schedule() {
    long leftMillis = identity.endMillis() - clock.wallMillis();
    long delayMillis = admission.isOpen() ? INTERVAL_MILLIS : Math.clamp(leftMillis, 0, INTERVAL_MILLIS);
    timer = loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), this::check);
  }

  private void check() {
    if (caller.hasEnded()) {
      return;
    }
    if (!admission.isOpen() && clock.wallMillis() >= identity.endMillis()) {
      end.accept(ENDED);
      return;
    }
    schedule();
    if (!admission.isOpen() && !isAsking) {
      isAsking = true;
      // A full queue or a missing leader says nothing about the identity.
      admission.recognize(
          caller,
          known -> decide(known.login().user().equals(identity.user())),
          why -> decide(why.error() != EtcdError.INVALID_AUTH_TOKEN && why.error() != EtcdError.PERMISSION_DENIED));
    }
  }

  private void decide(boolean mayGoOn) {
    isAsking = false;
    if (!mayGoOn && !caller.hasEnded()) {
      end.accept(ENDED);
    }
  }
}
