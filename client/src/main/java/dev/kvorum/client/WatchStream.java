package dev.kvorum.client;

import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallStream;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One Watch RPC and the watches that are registered on it. Guarded by the lock of [Watches].
///
/// Watches are created one at a time, as by etcd's Go client. etcd's `grpc-proxy` assigns its own watch IDs and answers
/// in any order, and a refusal has no ID at all.
///
/// Messages are sent on another thread, so a server that accepts no more data cannot block the reader.
final class WatchStream {
  /// A watch that the server has confirmed.
  private static final class Registration {
    private final Watch watch;
    private final long createdRevision;
    /// The number of progress responses that may still arrive for requests from before the creation.
    private long staleResponses;

    Registration(Watch watch, long createdRevision, long staleResponses) {
      this.watch = watch;
      this.createdRevision = createdRevision;
      this.staleResponses = staleResponses;
    }

    /// etcd can send a progress response after the confirmation of a watch that the response does not cover. The
    /// revision of such a response is not above that of the confirmation.
    boolean isCoveredBy(long progressRevision) {
      return staleResponses-- <= 0 || progressRevision > createdRevision;
    }
  }

  private final CallStream call;
  private final Set<Watch> queued = new LinkedHashSet<>();
  private final Map<Long, Registration> registered = new HashMap<>();
  private final Map<Watch, Long> ids = new HashMap<>();
  private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);
  private boolean isCreating;
  /// The watch that is being created; null if it was removed meanwhile.
  private @Nullable Watch creating;
  private long lastId;
  private long unansweredProgressRequests;
  private boolean keepsIds = true;

  WatchStream(CallStream call) {
    this.call = call;
  }

  void add(Watch watch) {
    queued.add(watch);
    createNext();
  }

  private void createNext() {
    if (isCreating || queued.isEmpty()) {
      return;
    }
    Watch next = queued.iterator().next();
    queued.remove(next);
    isCreating = true;
    creating = next;
    send(WatchAnswer.create(++lastId, next.request(), next.resume()));
  }

  /// Whether the server owes the answer to a creation.
  boolean isCreating() {
    return isCreating;
  }

  /// Cancels the watch. Responses that still arrive for it are ignored.
  void remove(Watch watch) {
    queued.remove(watch);
    if (creating == watch) {
      creating = null;
    }
    Long id = ids.remove(watch);
    if (id != null) {
      registered.remove(id);
      send(WatchAnswer.cancel(id));
    }
  }

  /// Records a confirmation or a refusal of a creation.
  ///
  /// @return the watch that the answer is for; null if that watch was removed
  @Nullable Watch created(WatchAnswer answer) {
    if (!isCreating) {
      return null;
    }
    Watch watch = creating;
    isCreating = false;
    creating = null;
    if (!answer.isCanceled()) {
      keepsIds &= answer.id() == lastId;
      if (watch == null) {
        send(WatchAnswer.cancel(answer.id()));
      } else {
        ids.put(watch, answer.id());
        registered.put(answer.id(), new Registration(watch, answer.revision(), unansweredProgressRequests));
      }
    }
    createNext();
    return watch;
  }

  /// The watches that an answer other than a confirmation is for.
  List<Watch> receivers(WatchAnswer answer) {
    if (answer.isStreamProgress()) {
      unansweredProgressRequests = Math.max(0, unansweredProgressRequests - 1);
      return registered.values().stream()
          .filter(registration -> registration.isCoveredBy(answer.revision()))
          .map(registration -> registration.watch)
          .toList();
    }
    Registration registration = registered.get(answer.id());
    return registration == null ? List.of() : List.of(registration.watch);
  }

  /// Asks up to which revision the server has sent all events. etcd's `grpc-proxy` is not asked, because it only logs
  /// an error. It is recognized by its watch IDs.
  void requestProgress() {
    if (keepsIds && !registered.isEmpty()) {
      unansweredProgressRequests++;
      send(WatchAnswer.progressRequest());
    }
  }

  private void send(byte[] message) {
    sending =
        sending.thenRunAsync(
            () -> {
              try {
                call.send(message);
              } catch (CallException e) {
                // the reader gets the same failure, and opens the next stream
              }
            },
            Threads::run);
  }

  void close() {
    call.close();
  }
}
