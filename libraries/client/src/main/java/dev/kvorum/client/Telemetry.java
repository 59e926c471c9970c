package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.ClientListener.CompletedRequest;
import dev.kvorum.client.ClientListener.Outcome;
import dev.kvorum.client.ClientLog.Topic;
import dev.kvorum.client.rpc.ConnectionObserver;
import dev.kvorum.client.rpc.LogText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Passes the events of one client to its log and its listeners. Thread-safe. No method waits for the application.
final class Telemetry implements ConnectionObserver {
  private record Subscriber(ClientListener listener, EventQueue queue) {}

  private final @Nullable ClientLog log;
  private final List<Subscriber> subscribers = new ArrayList<>();
  /// The endpoints whose present outage has been logged.
  private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

  Telemetry(Scheduler scheduler, @Nullable ClientLog log, List<ClientListener> listeners) {
    this.log = log;
    for (ClientListener listener : listeners) {
      String name = "the listener " + listener.getClass().getName();
      LongConsumer onDropped =
          count -> {
            log(Topic.LISTENER, name + " is too slow, and has missed " + count + " events", null);
            listener.onEventsDropped(count);
          };
      Consumer<Throwable> onFailure = thrown -> log(Topic.LISTENER, name + " has failed", thrown);
      subscribers.add(new Subscriber(listener, new EventQueue(scheduler, onDropped, onFailure)));
    }
  }

  boolean hasListeners() {
    return !subscribers.isEmpty();
  }

  /// @param failure null if the request was done
  void completed(Request<?> request, @Nullable Throwable failure, int attempts, long nanos) {
    Outcome outcome = Outcome.DONE;
    GrpcCode code = GrpcCode.OK;
    if (failure != null) {
      boolean isNotDone = failure instanceof NotDoneException || request.effect() == Request.Effect.READ;
      outcome = isNotDone ? Outcome.NOT_DONE : Outcome.UNKNOWN;
      code = failure instanceof RequestException known ? known.code()
          : failure instanceof CancellationException ? GrpcCode.CANCELED : GrpcCode.INTERNAL;
    }
    CompletedRequest event = new CompletedRequest(request.method(), outcome, code, attempts, Duration.ofNanos(nanos));
    publish(listener -> listener.onRequest(event));
  }

  void retrying(String method, String reason) {
    log(Topic.RETRY, "retrying " + method + " after: " + reason, null);
  }

  void leaseChanged(long id, Lease.Hold hold) {
    String lease = "lease " + Long.toString(id, 16);
    switch (hold) {
      case SURE -> log(Topic.LEASE_RENEWED, lease + " is renewed again", null);
      case DOUBTFUL -> log(Topic.LEASE_IN_DOUBT, lease + " was not renewed in time, and may have expired", null);
      case LOST -> log(Topic.LEASE_LOST, lease + " has expired or was revoked", null);
    }
    publish(listener -> listener.onLeaseChanged(id, hold));
  }

  @Override
  public void connected(String endpoint) {
    if (unreachable.remove(endpoint)) {
      log(Topic.CONNECTION_REGAINED, "connected to " + endpoint, null);
    }
    publish(listener -> listener.onConnected(LogText.printable(endpoint)));
  }

  @Override
  public void disconnected(String endpoint, String reason, boolean isOrderly) {
    if (!isOrderly && unreachable.add(endpoint)) {
      log(Topic.CONNECTION_LOST, "lost the connection to " + endpoint + ": " + reason, null);
    }
    publish(listener -> listener.onDisconnected(LogText.printable(endpoint), LogText.printable(reason)));
  }

  @Override
  public void connectFailed(String endpoint, String reason) {
    log(unreachable.add(endpoint) ? Topic.CONNECTION_LOST : Topic.RETRY,
        "cannot connect to " + endpoint + ": " + reason, null);
    publish(listener -> listener.onConnectFailed(LogText.printable(endpoint), LogText.printable(reason)));
  }

  private void log(Topic topic, String message, @Nullable Throwable thrown) {
    if (log != null) {
      log.add(topic, message, thrown);
    }
  }

  private void publish(Consumer<ClientListener> event) {
    for (Subscriber subscriber : subscribers) {
      subscriber.queue().add(() -> event.accept(subscriber.listener()));
    }
  }
}
