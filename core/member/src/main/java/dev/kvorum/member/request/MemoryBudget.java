package dev.kvorum.member.request;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.request.MemoryPlan.Part;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The memory that clients' requests and responses may take together, in bytes. Code that is about to hold some takes
/// it here first, and gives it back afterwards. Any thread.
///
/// Half of it is free for all. Beyond that, requests and responses wait at a [MemoryGate], unless their connection
/// holds little ([MemoryShares]). What cannot wait may fill the budget, or fifteen sixteenths if it is large, and is
/// then refused. [#force] is for what has its own bound.
///
/// The budget also publishes the current [MemoryPlan]. All members of a process share one budget, and each has an equal
/// share of the plan's other parts.
public final class MemoryBudget {
  private static final int ANSWER_SHARE_QUARTERS = 3;
  private static final int SMALL_REQUESTS_PARTS = 16;

  /// etcd's text, under the code its own constant declares. (etcd sends that constant as `UNKNOWN`, by a slip in a table
  /// of its; a client library knows it by the text, and others may rely on the code.)
  private static final EtcdException REFUSAL =
      EtcdException.of(GrpcCode.RESOURCE_EXHAUSTED, EtcdError.TOO_MANY_REQUESTS.message());

  private final AtomicLong used = new AtomicLong();
  private final AtomicLong connectionBytes = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicLong shortages = new AtomicLong();
  private final AtomicLongArray actions = new AtomicLongArray(Protection.values().length);
  private final Holdings waiters = new Holdings();
  private final Holdings streams = new Holdings();
  private final AtomicInteger members = new AtomicInteger();
  private final AtomicReference<MemoryPlan> plan;
  private final AtomicReference<@Nullable MemoryBudget> ofPeers = new AtomicReference<>();

  public MemoryBudget(MemoryPlan plan) {
    this.plan = new AtomicReference<>(plan);
    Invariant.check(limitBytes() > 0, "a memory budget is positive");
  }

  /// A budget whose limit never changes.
  public MemoryBudget(long limitBytes) {
    this(MemoryPlan.ofRequests(limitBytes));
  }

  /// What a request is refused with when memory has no room for it.
  public static EtcdException refusal() {
    return REFUSAL;
  }

  /// @return false, having taken nothing, when it does not fit
  public boolean tryTake(long bytes) {
    return tryTake(bytes, limitBytes());
  }

  public boolean tryTakeForLargeRequest(long bytes) {
    long limit = limitBytes();
    return tryTake(bytes, limit - limit / SMALL_REQUESTS_PARTS);
  }

  /// For answers.
  public boolean tryTakeForAnswer(long bytes) {
    return tryTake(bytes, answerBytesMax());
  }

  public long answerBytesMax() {
    return limitBytes() / 4 * ANSWER_SHARE_QUARTERS;
  }

  private boolean tryTake(long bytes, long ceiling) {
    if (used.addAndGet(bytes) <= ceiling) {
      return true;
    }
    used.addAndGet(-bytes);
    countRefusal();
    if (bytes <= ceiling) {
      shortages.incrementAndGet();
    }
    return false;
  }

  /// Counts a request or response that even an empty budget has no room for.
  public void countRefusal() {
    refusals.incrementAndGet();
    count(Protection.REFUSAL);
  }

  /// Counts a request or response that was refused because others hold the room.
  public void countShortage() {
    countRefusal();
    shortages.incrementAndGet();
  }

  /// Whether an answer of so many bytes would find room now, for who makes one and lets it go at once.
  public boolean hasRoomForAnswer(long bytes) {
    if (tryTakeForAnswer(bytes)) {
      give(bytes);
      return true;
    }
    return false;
  }

  /// Takes what has its own bound, whether it fits or not.
  public void force(long bytes) {
    used.addAndGet(bytes);
  }

  public void give(long bytes) {
    long left = used.addAndGet(-bytes);
    Invariant.check(left >= 0, "more memory is given back than was taken");
  }

  /// Whether more than half of the budget is in use. Until then, nothing waits or is refused for the budget's sake.
  public boolean isUnderPressure() {
    return used.get() > limitBytes() / 2;
  }

  /// Whether answers find room at all.
  public boolean hasRoomForAnswers() {
    return used.get() < answerBytesMax();
  }

  /// Counts work that waits for memory which clients hold.
  ///
  /// @param change 1 when the wait begins, -1 when it ends
  public void countWaiter(int change) {
    countWaiter(Caller.LOCAL.remote(), change);
  }

  void countWaiter(String remote, int change) {
    waiters.add(new ClientId(remote, remote), change);
  }

  public boolean hasWaiters() {
    return waiters.total() > 0;
  }

  /// Whether anything waits apart from the requests of that connection.
  public boolean hasWaitersBesides(String remote) {
    return waiters.total() > waiters.ofClient(new ClientId(remote, remote));
  }

  /// How often something was refused that an empty budget has room for.
  public long shortages() {
    return shortages.get();
  }

  /// Whether another connection of a client may be opened.
  public boolean hasRoomForConnection() {
    return connectionBytes.get() < plan().connectionBytesMax() && used.get() < plan().acceptBytesMax();
  }

  /// @param bytes what a connection takes while it is open; negative when it is closed
  public void countConnection(long bytes) {
    connectionBytes.addAndGet(bytes);
    plan.updateAndGet(current -> current.withConnections(connectionBytes.get()));
  }

  /// Counts a call that waits for its client or for its turn. It counts like a connection, so that such calls and busy
  /// requests do not displace each other.
  ///
  /// @return false if there is no room, or if the client has its share
  public boolean tryOpenStream(ClientId client, long bytes) {
    long free = plan().connectionBytesMax() / 16 * 15 - connectionBytes.get();
    if (free < bytes || !Holdings.isWithinShare(streams.ofClient(client), streams.ofConnection(client), free)) {
      return false;
    }
    streams.add(client, bytes);
    countConnection(bytes);
    return true;
  }

  public void closeStream(ClientId client, long bytes) {
    streams.add(client, -bytes);
    countConnection(-bytes);
  }

  public long connectionBytes() {
    return connectionBytes.get();
  }

  public void countClosedConnections(int count) {
    actions.addAndGet(Protection.DISCONNECT.ordinal(), count);
  }

  /// How many connections of clients were closed because memory was short.
  public long closedConnections() {
    return actions(Protection.DISCONNECT);
  }

  /// Counts one action of a protection.
  public void count(Protection protection) {
    actions.incrementAndGet(protection.ordinal());
  }

  /// How often a protection has acted in this process.
  public long actions(Protection protection) {
    return actions.get(protection.ordinal());
  }

  // ---- The plan ----

  public MemoryPlan plan() {
    return Objects.requireNonNull(plan.get());
  }

  /// The budget for requests that arrive at the peer port. No client can use it.
  public MemoryBudget ofPeers() {
    if (ofPeers.get() == null) {
      ofPeers.compareAndSet(null, new MemoryBudget(plan().peerRequestBytesMax()));
    }
    return Objects.requireNonNull(ofPeers.get());
  }

  /// A member begins to use this budget, until it calls [#leave].
  public void join() {
    members.incrementAndGet();
    keysTake(0);
  }

  public void leave() {
    members.decrementAndGet();
  }

  /// Reports what a member's keys and leases take. With several members, the plan reserves the maximum for keys.
  public void keysTake(long bytes) {
    plan.updateAndGet(current -> current.withKeys(members.get() > 1 ? current.keyBytesMax() : bytes));
  }

  /// A member has a continuous backup.
  public void planBackup() {
    plan.updateAndGet(MemoryPlan::withBackup);
  }

  /// One member's share of a part.
  public long share(Part part) {
    return perMember(plan().bytes(part));
  }

  /// The most that one member's keys and leases may take.
  public long keyBytesMax() {
    return perMember(plan().keyBytesMax());
  }

  private long perMember(long bytes) {
    return bytes / Math.max(1, members.get());
  }

  public long limitBytes() {
    return plan().bytes(Part.REQUESTS);
  }

  public long usedBytes() {
    return used.get();
  }

  /// How often something did not fit.
  public long refusals() {
    return refusals.get();
  }
}
