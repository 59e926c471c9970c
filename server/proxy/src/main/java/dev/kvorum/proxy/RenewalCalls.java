package dev.kvorum.proxy;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.member.request.Reply;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The proxy's calls that renew leases at the members. Owned by one loop.
///
/// A request that arrives during a renewal of its lease shares the *next* renewal, because its TTL must count from no
/// earlier than its arrival.
///
/// While there is room, each renewal is a call of its own, because etcd answers one stream's requests one by one.
/// Renewals that had to wait share a call. Go's client repeats an unanswered renewal twice a second, so a proxy that
/// is behind must get faster to catch up.
final class RenewalCalls {
  /// Further renewals wait in the proxy, where they take less memory than a call.
  static final int CALLS_MAX = 1_024;

  private static final int RENEWALS_PER_CALL_MAX = 8;

  private final Supplier<ClientCall<byte[], byte[]>> newCall;
  private final Executor home;
  private final Executor afterPause;
  private final Set<Renewal> running = new HashSet<>();
  /// The renewals that can start when there is room for a call, oldest first.
  private final SequencedMap<Renewal, List<Waiter>> startable = new LinkedHashMap<>();
  /// For running renewals, the requests that wait for the next one.
  private final Map<Renewal, List<Waiter>> following = new LinkedHashMap<>();
  private final Set<Call> calls = new HashSet<>();

  record Renewal(ClientMetadata metadata, long leaseId) {}

  record Waiter(Metadata headers, Reply<Encoded> reply, BooleanSupplier isCancelled) {}

  /// @param newCall makes a `LeaseKeepAlive` call whose listener runs on `home`
  /// @param afterPause runs a task on `home` when it is time to ask again whether there is a leader
  RenewalCalls(Supplier<ClientCall<byte[], byte[]>> newCall, Executor home, Executor afterPause) {
    this.newCall = newCall;
    this.home = home;
    this.afterPause = afterPause;
  }

  void add(Renewal renewal, Waiter waiter) {
    enqueue(renewal, waiter);
    startCalls();
  }

  /// Forgets the waiting requests of streams that have ended, and cancels the calls that serve no other stream.
  void dropCancelled() {
    for (Map<Renewal, List<Waiter>> waiting : List.of(startable, following)) {
      waiting.values().forEach(waiters -> waiters.removeIf(waiter -> waiter.isCancelled().getAsBoolean()));
      waiting.values().removeIf(List::isEmpty);
    }
    List.copyOf(calls).forEach(Call::cancelIfUnwanted);
  }

  private void enqueue(Renewal renewal, Waiter waiter) {
    (running.contains(renewal) ? following : startable).computeIfAbsent(renewal, _ -> new ArrayList<>()).add(waiter);
  }

  private void startCalls() {
    while (calls.size() < CALLS_MAX && !startable.isEmpty()) {
      new Call(startable.firstEntry().getKey().metadata()).start();
    }
  }

  private void ended(Renewal renewal) {
    running.remove(renewal);
    List<Waiter> next = following.remove(renewal);
    if (next != null) {
      startable.put(renewal, next);
    }
  }

  private static EtcdException refusalOf(Status status) {
    if (status.isOk()) {
      return EtcdException.of(GrpcCode.UNAVAILABLE, "the member ended the call without a response");
    }
    GrpcCode code = Objects.requireNonNullElse(GrpcCode.ofNumber(status.getCode().value()), GrpcCode.UNKNOWN);
    return EtcdException.of(code, Objects.requireNonNullElse(status.getDescription(), ""));
  }

  /// The oldest startable renewals, as far as their clients have the same metadata.
  private final class Call extends ClientCall.Listener<byte[]> {
    private final ClientMetadata metadata;
    private final SequencedMap<Renewal, List<Waiter>> unanswered = new LinkedHashMap<>();
    private final ClientCall<byte[], byte[]> call = newCall.get();
    private final long startNanos = System.nanoTime();

    Call(ClientMetadata metadata) {
      this.metadata = metadata;
    }

    void start() {
      while (unanswered.size() < RENEWALS_PER_CALL_MAX
          && !startable.isEmpty()
          && startable.firstEntry().getKey().metadata().equals(metadata)) {
        Map.Entry<Renewal, List<Waiter>> oldest = startable.pollFirstEntry();
        unanswered.put(oldest.getKey(), oldest.getValue());
      }
      running.addAll(unanswered.keySet());
      calls.add(this);
      Metadata headers = new Metadata();
      headers.merge(unanswered.firstEntry().getValue().getFirst().headers());
      call.start(this, headers);
      call.request(unanswered.size() + 1);
      for (Renewal renewal : unanswered.keySet()) {
        call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(renewal.leaseId()).build().toByteArray());
      }
      call.halfClose();
    }

    void cancelIfUnwanted() {
      if (!unanswered.isEmpty()
          && unanswered.values().stream().flatMap(List::stream).allMatch(one -> one.isCancelled().getAsBoolean())) {
        call.cancel("the clients have left", null);
      }
    }

    @Override
    public void onMessage(byte[] message) {
      Encoded response = Encoded.wrap(message);
      Renewal renewal = new Renewal(metadata, EncodedFields.number(response, LeaseKeepAliveResponse.ID_FIELD_NUMBER));
      List<Waiter> waiters = unanswered.remove(renewal);
      if (waiters != null) {
        for (Waiter waiter : waiters) {
          waiter.reply().validFrom(startNanos);
          waiter.reply().complete(response);
        }
        ended(renewal);
      }
    }

    /// As in etcd's proxy, a renewal waits for a member and for a leader as long as its client does. jetcd requires a
    /// leader for each renewal, and would report that error to the application.
    @Override
    public void onClose(Status status, Metadata trailers) {
      calls.remove(this);
      if (EtcdError.NO_LEADER.message().equals(status.getDescription())) {
        afterPause.execute(() -> end(null));
        startCalls();
      } else {
        end(status.getCode() == Status.Code.DEADLINE_EXCEEDED ? null : status);
      }
    }

    /// @param error belongs to the first unanswered renewal. The later ones may be of other streams, and wait again
    private void end(@Nullable Status error) {
      unanswered.keySet().forEach(RenewalCalls.this::ended);
      if (!unanswered.isEmpty() && error != null) {
        EtcdException refusal = refusalOf(error);
        unanswered.pollFirstEntry().getValue().forEach(waiter -> waiter.reply().refuse(refusal));
      }
      unanswered.forEach(this::waitAgain);
      // after the streams have taken a refusal, and cancelled their other renewals
      home.execute(RenewalCalls.this::startCalls);
    }

    private void waitAgain(Renewal renewal, List<Waiter> waiters) {
      waiters.stream().filter(one -> !one.isCancelled().getAsBoolean()).forEach(one -> enqueue(renewal, one));
    }
  }
}
