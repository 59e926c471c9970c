package dev.kvorum.member.lease;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The renewals of one `LeaseKeepAlive` stream. Many are in flight at once, and the responses leave in the order of the
/// requests. A refusal ends the stream, after the responses before it.
///
/// **Late responses.** A client counts the TTL from the arrival of the response. A response can be late because the
/// leader was slow, an earlier response was late, or the client did not read. If it is [#AGE_NANOS_MAX] old when it can
/// leave, it gives the TTL that remains, to the nearest second. The lease is renewed once more only if half of its TTL
/// has passed: a second renewal delays all later responses, and the client could give up a shorter lease meanwhile. If
/// nothing remains after that, the stream ends with a timeout, because 0 would mean that the lease is gone.
///
/// **Memory.** The charge of the call covers one renewal, and each further one takes [#RENEWAL_BYTES] from the budget.
/// Without room, the stream reads no further request until a response has left.
///
/// Owned by the loop of the client's connection.
///
/// @param <R> a request
public final class RenewalStream<R> {
  /// Enough for 30,000 renewals a second through a follower that is 40 ms from its leader.
  public static final int IN_FLIGHT_MAX = 4_096;

  /// By how much a response may overstate the TTL when it leaves.
  public static final long AGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  /// A request with its caller, its callbacks and its response.
  static final long RENEWAL_BYTES = 512;

  /// So many renewals may use the room that large requests leave, so that a flood of those costs no leases.
  static final int PREFERRED_RENEWALS = 512;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Transport<R> transport;
  private final Executor home;
  private final LongSupplier clockNanos;
  private final MemoryBudget memory;
  private final ArrayDeque<Renewal> inFlight = new ArrayDeque<>();
  /// The number of renewals for which memory has been taken.
  private int charged;
  /// Whether a request has been asked for and has not arrived.
  private boolean reading;
  private boolean refused;
  private boolean requestsEnded;
  private @Nullable EtcdException invalidRequest;
  private boolean advancing;
  private boolean advanceAgain;
  private boolean closed;

  /// The client's call, and what renews a lease for it. Each method may call back into the stream.
  public interface Transport<R> {
    /// Renews the lease. `reply` takes a `LeaseKeepAliveResponse`, on any thread.
    void renew(R request, Reply<Encoded> reply);

    /// Asks the client for one more request, which arrives through [#add].
    void read();

    /// Whether there is room for a response. After false, [#advance] must be called when there is.
    boolean isReady();

    void send(R request, Encoded response);

    /// Ends the call, which must then [#close] the stream.
    ///
    /// @param why null if the client has closed its side and has all responses
    void end(@Nullable EtcdException why);
  }

  /// @param home runs a task on the owning loop
  /// @param clockNanos the clock of [Reply#validFrom]
  public RenewalStream(Transport<R> transport, Executor home, LongSupplier clockNanos, MemoryBudget memory) {
    this.transport = transport;
    this.home = home;
    this.clockNanos = clockNanos;
    this.memory = memory;
  }

  /// Drops unknown fields, which could make a waiting request far larger than its charge.
  public static LeaseKeepAliveRequest parse(byte[] request) throws InvalidProtocolBufferException {
    return LeaseKeepAliveRequest.newBuilder().setID(LeaseKeepAliveRequest.parseFrom(request).getID()).build();
  }

  /// Takes the request that [Transport#read] has asked for.
  public void add(R request) {
    if (closed) {
      return;
    }
    reading = false;
    Renewal renewal = new Renewal(request);
    inFlight.add(renewal);
    renewal.start();
    advance();
  }

  /// No more requests follow. The stream ends after the last response.
  ///
  /// @param why the next request was invalid; null if the client has closed its side
  public void endRequests(@Nullable EtcdException why) {
    if (!requestsEnded) {
      requestsEnded = true;
      invalidRequest = why;
    }
    advance();
  }

  /// Whether the stream holds memory beyond the charge of its call.
  public boolean holdsMemory() {
    return charged > 0;
  }

  public boolean isClosed() {
    return closed;
  }

  /// Forgets the renewals in flight and returns their memory.
  ///
  /// @return the requests without a response
  public List<R> close() {
    closed = true;
    List<R> unanswered = inFlight.stream().map(renewal -> renewal.request).toList();
    inFlight.clear();
    keepMemoryFor(0);
    return unanswered;
  }

  /// Sends the responses that can leave, and asks for the next request. The first call starts the stream.
  public void advance() {
    advanceAgain = true;
    if (advancing) {
      return;
    }
    advancing = true;
    try {
      while (advanceAgain && !closed) {
        advanceAgain = false;
        sendResponses();
        readOrEnd();
      }
    } finally {
      advancing = false;
    }
  }

  private void sendResponses() {
    for (Renewal first = inFlight.peek(); first != null; first = inFlight.peek()) {
      Encoded response = first.response;
      if (first.refusal != null) {
        end(first.refusal);
      } else if (response != null && transport.isReady()) {
        sendFirst(first, response);
      } else {
        return;
      }
    }
  }

  private void sendFirst(Renewal first, Encoded response) {
    long ageSeconds = Math.max(0, clockNanos.getAsLong() - first.validFromNanos + AGE_NANOS_MAX) / SECOND_NANOS;
    long ttlSeconds = ttlSeconds(response);
    if (ageSeconds == 0 || ttlSeconds <= 0) {
      transport.send(inFlight.remove().request, response);
      return;
    }
    long leftSeconds = ttlSeconds - ageSeconds;
    if (!first.repeated && leftSeconds <= ageSeconds) {
      repeatAnswered();
    } else if (leftSeconds > 0) {
      transport.send(inFlight.remove().request, withTtl(response, leftSeconds));
    } else {
      end(EtcdException.of(EtcdError.TIMEOUT));
    }
  }

  /// The responses behind a late one would be late in their turn, and each would then cost a round trip.
  private void repeatAnswered() {
    for (Renewal renewal : List.copyOf(inFlight)) {
      if (!renewal.repeated && renewal.response != null && ttlSeconds(renewal.response) > 0) {
        renewal.repeated = true;
        renewal.start();
      }
    }
  }

  private static long ttlSeconds(Encoded response) {
    return EncodedFields.number(response, LeaseKeepAliveResponse.TTL_FIELD_NUMBER);
  }

  private static Encoded withTtl(Encoded response, long ttlSeconds) {
    try {
      LeaseKeepAliveResponse parsed = LeaseKeepAliveResponse.parseFrom(response.toByteArray());
      return Encoded.wrap(parsed.toBuilder().setTTL(ttlSeconds).build().toByteArray());
    } catch (InvalidProtocolBufferException e) {
      throw Invariant.unreachable("a member's response to a renewal is malformed");
    }
  }

  private void readOrEnd() {
    if (closed) {
      return;
    }
    if (requestsEnded && inFlight.isEmpty()) {
      end(invalidRequest);
      return;
    }
    boolean wantsRequest = !requestsEnded && !refused && inFlight.size() < IN_FLIGHT_MAX && transport.isReady();
    if (!reading && wantsRequest && takeMemoryForNext()) {
      reading = true;
      transport.read();
    }
    keepMemoryFor(inFlight.size() + (reading ? 1 : 0));
  }

  private boolean takeMemoryForNext() {
    if (charged < inFlight.size()
        && (charged < PREFERRED_RENEWALS ? memory.tryTake(RENEWAL_BYTES) : memory.tryTakeForAnswer(RENEWAL_BYTES))) {
      charged++;
    }
    return charged >= inFlight.size();
  }

  private void keepMemoryFor(int renewals) {
    int surplus = charged - Math.max(0, renewals - 1);
    if (surplus > 0) {
      charged -= surplus;
      memory.give(surplus * RENEWAL_BYTES);
    }
  }

  private void end(@Nullable EtcdException why) {
    transport.end(why);
    Invariant.check(closed, "the end of a call closes its stream of renewals");
  }

  private final class Renewal implements Reply<Encoded> {
    private final R request;
    /// The lease lives for its TTL from this time at least. The renewing thread may write it before it answers.
    private long validFromNanos;
    private @Nullable Encoded response;
    private @Nullable EtcdException refusal;
    private boolean repeated;

    Renewal(R request) {
      this.request = request;
    }

    void start() {
      response = null;
      validFromNanos = clockNanos.getAsLong();
      transport.renew(request, this);
    }

    @Override
    public void validFrom(long nanos) {
      validFromNanos = nanos;
    }

    @Override
    public void complete(Encoded answer) {
      home.execute(
          () -> {
            response = answer;
            advance();
          });
    }

    @Override
    public void refuse(EtcdException why) {
      home.execute(
          () -> {
            refusal = why;
            refused = true;
            advance();
          });
    }
  }
}
