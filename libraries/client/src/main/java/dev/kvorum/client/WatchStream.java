package dev.kvorum.client;

import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// One Watch RPC and the watches that are registered on it. Guarded by the lock of [Watches].
///
/// The first confirmation shows whether the server keeps the client's watch IDs. If it does, creations are sent without
/// waiting. etcd's `grpc-proxy` assigns its own IDs and answers in any order, so it gets one creation at a time: first
/// those of locks and of new watches.
///
/// A refusal has no ID, and Kvorum's proxy answers in any order, too. So after a refusal nothing more is created until
/// all creations are answered. Those without a confirmation are the refused ones.
///
/// Messages are sent on another thread, so a server that accepts no more data cannot block the reader.
final class WatchStream {
  record Delivery(Watch watch, WatchAnswer answer) {}

  /// One creation of a watch.
  private static final class Registration {
    private final Watch watch;
    private final long startRevision;
    /// The server's ID; -1 until the confirmation.
    private long id = -1;
    private long createdRevision;
    /// The number of progress responses that may still arrive for requests from before the creation.
    private long staleResponses;

    Registration(Watch watch, long startRevision) {
      this.watch = watch;
      this.startRevision = startRevision;
    }

    /// etcd can send a progress response after the confirmation of a watch that the response does not cover. The
    /// revision of such a response is not above that of the confirmation.
    boolean isCoveredBy(long progressRevision) {
      return staleResponses-- <= 0 || progressRevision > createdRevision;
    }
  }

  private final CallStream call;
  private final Executor sender;
  private final Set<Watch> urgent = new LinkedHashSet<>();
  private final Set<Watch> queued = new LinkedHashSet<>();
  /// By the client's ID.
  private final Map<Long, Registration> creating = new LinkedHashMap<>();
  private final List<WatchAnswer> refusals = new ArrayList<>();
  /// By the server's ID.
  private final Map<Long, Registration> registered = new HashMap<>();
  /// Lacks the watches that were removed while they were being created.
  private final Map<Watch, Registration> wanted = new HashMap<>();
  private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);
  private long lastId;
  private long unansweredProgressRequests;
  private boolean awaitsProgress;
  private boolean keepsIds;
  private long revision;

  WatchStream(CallStream call, Executor sender) {
    this.call = call;
    this.sender = sender;
  }

  void add(Watch watch) {
    (watch.isForLock() || !watch.isStanding() ? urgent : queued).add(watch);
    createQueued();
  }

  private void createQueued() {
    while (refusals.isEmpty() && (keepsIds || creating.isEmpty()) && !(urgent.isEmpty() && queued.isEmpty())) {
      Set<Watch> queue = urgent.isEmpty() ? queued : urgent;
      Watch next = queue.iterator().next();
      queue.remove(next);
      create(next, Long.MAX_VALUE);
    }
  }

  private void create(Watch watch, long revisionMax) {
    Registration registration = new Registration(watch, watch.resume(revisionMax));
    wanted.put(watch, registration);
    creating.put(++lastId, registration);
    WatchRequest request = watch.keys().namespace().addToWatch(watch.request());
    send(WatchAnswer.create(lastId, request, registration.startRevision));
  }

  /// Whether the server owes the answer to a creation.
  boolean isCreating() {
    return !creating.isEmpty();
  }

  /// Whether the last request for progress is unanswered.
  boolean awaitsProgress() {
    return awaitsProgress;
  }

  /// False for etcd's `grpc-proxy`, and before the first confirmation.
  boolean keepsIds() {
    return keepsIds;
  }

  /// The highest revision in a response.
  long revision() {
    return revision;
  }

  /// Cancels the watch. Responses that still arrive for it are ignored.
  void remove(Watch watch) {
    urgent.remove(watch);
    queued.remove(watch);
    Registration registration = wanted.remove(watch);
    if (registration != null && registered.remove(registration.id, registration)) {
      send(WatchAnswer.cancel(registration.id));
    }
  }

  /// Records a response. @return what the watches get because of it
  List<Delivery> route(WatchAnswer answer) {
    revision = Math.max(revision, answer.revision());
    awaitsProgress &= !answer.isProgress();
    if (answer.isCreated()) {
      return created(answer);
    }
    if (answer.isStreamProgress()) {
      unansweredProgressRequests = Math.max(0, unansweredProgressRequests - 1);
      return registered.values().stream()
          .filter(registration -> registration.isCoveredBy(answer.revision()))
          .map(registration -> new Delivery(registration.watch, answer))
          .toList();
    }
    Registration registration = registered.get(answer.id());
    return registration == null ? List.of() : List.of(new Delivery(registration.watch, answer));
  }

  private List<Delivery> created(WatchAnswer answer) {
    List<Delivery> deliveries = new ArrayList<>();
    if (answer.isCanceled()) {
      refusals.add(answer);
    } else {
      Registration registration = creating.remove(keepsIds ? answer.id() : lastId);
      keepsIds |= answer.id() == lastId;
      if (registration != null && wanted.get(registration.watch) == registration) {
        registration.id = answer.id();
        registration.createdRevision = answer.revision();
        registration.staleResponses = unansweredProgressRequests;
        registered.put(answer.id(), registration);
        deliveries.add(new Delivery(registration.watch, answer));
      } else if (registration != null) {
        send(WatchAnswer.cancel(answer.id()));
      }
    }
    if (refusals.size() >= creating.size()) {
      int index = 0;
      for (Registration refused : creating.values()) {
        if (wanted.remove(refused.watch, refused)) {
          deliveries.add(new Delivery(refused.watch, refusals.get(index)));
        }
        index++;
      }
      creating.clear();
      refusals.clear();
    }
    createQueued();
    return deliveries;
  }

  /// Asks up to which revision the server has sent all events. etcd's `grpc-proxy` is not asked, because it only logs
  /// an error.
  void requestProgress() {
    if (awaitsProgress && refusals.isEmpty() && revision > 0) {
      restartFutureWatches();
    }
    awaitsProgress = keepsIds && !registered.isEmpty();
    if (awaitsProgress) {
      unansweredProgressRequests++;
      send(WatchAnswer.progressRequest());
    }
  }

  /// A server reports no progress while any watch of the stream has a start revision that it has not reached. Such a
  /// watch is created again at the server's revision, and drops the events that it does not need.
  private void restartFutureWatches() {
    for (Registration registration : List.copyOf(registered.values())) {
      if (registration.startRevision > revision) {
        remove(registration.watch);
        create(registration.watch, revision);
      }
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
            sender);
  }

  /// Ends the stream of a silent member.
  void abandon() {
    call.abandon();
  }

  void close() {
    call.close();
  }
}
