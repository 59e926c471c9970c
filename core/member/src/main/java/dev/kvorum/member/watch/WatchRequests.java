package dev.kvorum.member.watch;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.WatchCancelReason;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.member.request.Login;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.keys.KeyRange;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Creates and cancels watchers. Owned by the watch loop.
final class WatchRequests {
  private final WatchContext context;
  private final Watchers watchers;
  private final ProgressReports progress;
  private final Supplier<AuthView> rights;

  WatchRequests(WatchContext context, Watchers watchers, ProgressReports progress, Supplier<AuthView> rights) {
    this.context = context;
    this.watchers = watchers;
    this.progress = progress;
    this.rights = rights;
  }

  /// Why `login` may not watch `keys`; null if it may.
  static @Nullable EtcdError refusal(AuthView rights, Login login, KeyRange keys) {
    return new PermissionCheck(rights, login.in(rights), PermissionCheck.Attached.UNKNOWN).reading(keys);
  }

  void create(WatchSession session, WatchCreateRequest request, Login login, Consumer<EtcdException> forbidden) {
    WatchFilter filter = WatchFilter.of(request);
    EtcdError refusal = refusal(rights.get(), login, filter.keys());
    if (request.getStartRevision() < 0) {
      refuse(session, WatchCancelReason.NEGATIVE_START);
    } else if (refusal != null) {
      forbidden.accept(EtcdException.of(refusal));
      refuse(session, refusal);
    } else if (filter.keys().isEmpty()) {
      refuse(session, WatchCancelReason.EMPTY_RANGE);
    } else if (request.getWatchId() != 0 && session.watchers.containsKey(request.getWatchId())) {
      refuse(session, WatchCancelReason.DUPLICATE_ID);
    } else {
      long id = request.getWatchId() == 0 ? freeId(session) : request.getWatchId();
      Watcher watcher = new Watcher(id, session, login.user(), filter, request, watchers.newestRevision());
      session.outbox.add(context.responses().created(id, watcher.createdRevision));
      watchers.add(watcher);
      if (watcher.progressNotify && session.nextProgress == null) {
        progress.schedule(session);
      }
    }
  }

  private static long freeId(WatchSession session) {
    while (session.watchers.containsKey(session.nextId)) {
      session.nextId++;
    }
    return session.nextId++;
  }

  void refuse(WatchSession session, EtcdError why) {
    refuse(session, WatchCancelReason.ofAuthRefusal(why));
  }

  private void refuse(WatchSession session, WatchCancelReason why) {
    session.outbox.add(context.responses().refused(watchers.revision(), why.text()));
  }

  void cancel(WatchSession session, long id) {
    Watcher watcher = session.watchers.get(id);
    if (watcher != null) {
      watchers.remove(watcher);
      session.outbox.add(context.responses().cancelled(id, watchers.revision(), ""));
    }
  }
}
