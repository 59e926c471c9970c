package dev.kvorum.member.watch;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.WatchCancelReason;
import dev.kvorum.member.request.Login;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.keys.KvView;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends watchers and streams against the client's wish, in a way that its library reports or repairs. Owned by the
/// watch loop.
final class WatchEndings {
  private static final Logger LOG = LoggerFactory.getLogger(WatchEndings.class);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final EtcdException PERMISSION_LOST =
      EtcdException.of(GrpcCode.UNAVAILABLE, "etcdserver: a watcher of this stream has lost its permission");

  private final WatchContext context;
  private final Watchers watchers;
  private final ProgressReports progress;
  private long nextLogNanos;
  private int unlogged;

  WatchEndings(WatchContext context, Watchers watchers, ProgressReports progress) {
    this.context = context;
    this.watchers = watchers;
    this.progress = progress;
    this.nextLogNanos = context.clock().nanos();
  }

  /// Ends the watchers whose users may no longer read their keys.
  ///
  /// Go's client shows the reason only of a refused create request. So its stream ends, and it creates all watchers
  /// again. The others go on, and this one is refused.
  void rightsChanged(AuthView rights) {
    for (WatchSession session : watchers.sessions) {
      boolean hidesReason = session.resumer != null && session.resumer.hidesCancelReason();
      boolean hasLostOne = false;
      for (Watcher watcher : session.active()) {
        EtcdError refusal = WatchRequests.refusal(rights, new Login(watcher.user, 0), watcher.filter.keys());
        if (refusal != null) {
          hasLostOne = true;
          watchers.end(watcher);
          log("ended a watcher whose user may no longer read its keys", session, watcher.user, refusal.message());
          if (!hidesReason) {
            String reason = WatchCancelReason.ofAuthRefusal(refusal).text();
            session.outbox.add(context.responses().cancelled(watcher.id, watchers.revision(), reason));
          }
        }
      }
      if (hasLostOne && hidesReason) {
        seal(session, PERMISSION_LOST);
      }
    }
  }

  void endStream(WatchSession session, EtcdException why) {
    if (!session.outbox.isSealed && !session.outbox.isClosed) {
      log("ended a watch stream", session, "", why.text());
      seal(session, why);
    }
  }

  /// A watcher first gets a progress notification if it would otherwise resume from a compacted or a wrong revision.
  private void seal(WatchSession session, EtcdException why) {
    ResumingClient library = session.resumer;
    if (library != null) {
      try (KvView view = context.views().get()) {
        ResumeCheck check = new ResumeCheck(library, view, watchers.revision());
        session.active().stream().filter(check::isSavedByProgress).forEach(progress::report);
      }
    }
    session.outbox.isSealed = true;
    session.status = why;
    session.outbox.outlet.run();
  }

  /// See [WatchSession#prepareResume].
  void prepareResume(WatchSession session, ResumingClient library, Runnable then) {
    try (KvView view = context.views().get()) {
      ResumeCheck check = new ResumeCheck(library, view, watchers.revision());
      session.active().stream().filter(check::needsProgress).forEach(progress::report);
      if (session.outbox.isClosed || !check.allows(session)) {
        return;
      }
    }
    session.outbox.isSealed = true;
    then.run();
  }

  private void log(String message, WatchSession session, String user, String reason) {
    long now = context.clock().nanos();
    if (now - nextLogNanos < 0) {
      unlogged++;
      return;
    }
    LOG.atWarn()
        .addKeyValue("remote-addr", session.client.connection())
        .addKeyValue("user", user)
        .addKeyValue("reason", reason)
        .addKeyValue("unlogged-before", unlogged)
        .log(message);
    nextLogNanos = now + LOG_INTERVAL_NANOS;
    unlogged = 0;
  }
}
