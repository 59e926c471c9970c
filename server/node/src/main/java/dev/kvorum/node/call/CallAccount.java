package dev.kvorum.node.call;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.request.RequestMemory;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call's share of the memory budget, from the moment its headers are read until its last byte has left.
///
/// A request is charged while it arrives, at twice its size: as it was decoded, and as the log entry that it becomes.
/// The fixed charge of every call covers a small request.
///
/// If a single request finds no room, its call *waits*. The transport reads the request to its end all the same, keeps
/// it outside the budget, and then calls [#awaitRoom]. Meanwhile the call counts as a connection, as streams do.
///
/// Owned by the call's loop. The member knows the account as a [Lifetime].
public final class CallAccount {
  /// The fixed charge: stream, headers, a small request and a small response.
  public static final long CALL_BYTES = 2_560;
  /// What the fixed charge covers in a call that counts as a connection. So a stream does not end for a short request
  /// while the budget is full, and a short request or response waits without a file.
  public static final int KEPT_BYTES = 1024;

  private static final long SMALL_MESSAGE_BYTES = 256;
  private static final long LARGE_MESSAGE_BYTES = 16 * 1024;
  private static final int REQUEST_COPIES = 2;

  private final MemoryBudget budget;
  private final Lifetime lifetime;
  private final long fixedBytes;

  /// Null until the call's client is known.
  private @Nullable RequestMemory queue;
  private ClientId client = ClientId.MEMBER;
  /// Lets the next request out of the queue. Null unless this one has come through it.
  private @Nullable Runnable leaveQueue;

  /// Whether it is decided where the fixed charge counts.
  private boolean isChecked;
  private boolean countsAsConnection;
  private boolean isWaitForbidden;
  private boolean isWaiting;
  private boolean isClosed;
  private long chargedForRequest;
  private long waitedNanos;
  private boolean exhausted;
  private @Nullable Runnable onExhausted;

  /// @param headerBytes the total length of the names and values of the request headers
  public CallAccount(MemoryBudget budget, long headerBytes) {
    this(budget, headerBytes, 1);
  }

  /// @param answerCopies see [Lifetime#Lifetime]
  public CallAccount(MemoryBudget budget, long headerBytes, int answerCopies) {
    this.budget = budget;
    this.lifetime = new Lifetime(budget, answerCopies);
    this.fixedBytes = CALL_BYTES + headerBytes;
    lifetime.charge(fixedBytes);
  }

  /// Refuses a new call that can neither wait nor count as a connection, if the budget is full.
  private void checkFixedCharge() {
    if (!isChecked && budget.usedBytes() > budget.limitBytes()) {
      lifetime.refund(fixedBytes);
      budget.countShortage();
      exhausted = true;
    }
    isChecked = true;
  }

  public Lifetime lifetime() {
    return lifetime;
  }

  /// Makes a new call one that lasts as long as its client wants: see [MemoryBudget#tryOpenStream].
  void countAsStream(ClientId owner) {
    client = owner;
    isChecked = true;
    exhausted = !tryCountAsConnection();
    if (exhausted) {
      budget.countRefusal();
    }
  }

  private boolean tryCountAsConnection() {
    if (!countsAsConnection && budget.tryOpenStream(client, fixedBytes)) {
      countsAsConnection = true;
      lifetime.refund(fixedBytes);
    }
    return countsAsConnection;
  }

  /// Lets the only request of a new call wait in `requests` if it finds no room. A second call does nothing.
  public void mayWaitIn(RequestMemory requests, ClientId owner) {
    if (queue == null && !isWaitForbidden) {
      queue = requests;
      isChecked = true;
      client = owner;
      lifetime.countFor(requests.shares().open(owner));
      if (!lifetime.hasRoomForSmall(0)) {
        beginWait();
      }
    }
  }

  /// From now on, a request without room is refused. For a transport that cannot keep it elsewhere.
  public void forbidWait() {
    isWaitForbidden = true;
  }

  private boolean mayWait() {
    return queue != null && !isWaitForbidden;
  }

  /// Makes the call wait, if it may, although its request has found room so far.
  public void beginWait() {
    if (!mayWait() || isWaiting || isClosed) {
      return;
    }
    if (tryCountAsConnection()) {
      isWaiting = true;
      budget.count(Protection.REQUEST_WAIT);
    } else {
      refuse();
    }
  }

  public boolean isWaiting() {
    return isWaiting;
  }

  /// Refuses a request that has no room to wait in.
  public void refuse() {
    if (queue != null) {
      queue.countRefusal();
    }
    exhaust();
  }

  /// The waiting request is complete. Runs one of the two actions on `loop`, unless the call is closed first.
  ///
  /// @param then runs with `requestBytes` charged
  public void awaitRoom(long requestBytes, Executor loop, Runnable then, Consumer<EtcdException> refuse) {
    RequestMemory requests = Objects.requireNonNull(queue);
    long begunNanos = requests.clock().nanos();
    long due = Math.max(0, costOfRequest(requestBytes) - chargedForRequest);
    Consumer<Runnable> enter =
        leave -> {
          if (isClosed) {
            leave.run();
            return;
          }
          budget.closeStream(client, fixedBytes);
          countsAsConnection = false;
          isWaiting = false;
          isWaitForbidden = true;
          leaveQueue = leave;
          chargedForRequest += due;
          waitedNanos = requests.clock().nanos() - begunNanos;
          then.run();
        };
    requests.await(
        client,
        lifetime,
        fixedBytes + due,
        leave -> loop.execute(() -> enter.accept(leave)),
        why -> loop.execute(() -> refuseUnlessClosed(why, refuse)));
  }

  private void refuseUnlessClosed(EtcdException why, Consumer<EtcdException> refuse) {
    if (!isClosed) {
      refuse.accept(why);
    }
  }

  /// For how long the complete request has waited.
  long waitedNanos() {
    return waitedNanos;
  }

  /// Whether the request was refused for lack of room to wait in.
  boolean isOverShare() {
    return exhausted && mayWait();
  }

  /// Sets the action for when the budget has no room for a request. It runs at once if there was no room for the call.
  public void onExhausted(Runnable reject) {
    onExhausted = reject;
    checkFixedCharge();
    if (exhausted) {
      reject.run();
    }
  }

  /// The transport holds nothing of the current request any more. It may be the start of the next one.
  public void nextRequest() {
    if (chargedForRequest > 0) {
      lifetime.refund(chargedForRequest);
      chargedForRequest = 0;
    }
  }

  /// The size of the current request, or 0 if the fixed charge covers it.
  public long requestBytes() {
    return chargedForRequest / REQUEST_COPIES;
  }

  private static long costOfRequest(long bytes) {
    return bytes <= SMALL_MESSAGE_BYTES ? 0 : REQUEST_COPIES * bytes;
  }

  /// The current request has grown to `bytes`, on the wire or decompressed. It is charged, unless the call waits.
  ///
  /// @return false if the request is refused; the transport then discards it
  public boolean requestGrewTo(long bytes) {
    checkFixedCharge();
    long due = costOfRequest(bytes) - chargedForRequest;
    if (exhausted || due <= 0 || countsAsConnection && bytes <= KEPT_BYTES) {
      return !exhausted;
    }
    boolean isLarge = bytes > LARGE_MESSAGE_BYTES;
    boolean hasRoom = !isWaiting && (isLarge ? lifetime.hasRoomFor(due) : lifetime.hasRoomForSmall(due));
    if (!hasRoom && mayWait() && costOfRequest(bytes) < budget.limitBytes()) {
      beginWait();
    } else if (!isClosed && lifetime.tryCharge(due, isLarge)) {
      chargedForRequest += due;
    } else {
      exhaust();
    }
    return !exhausted;
  }

  private void exhaust() {
    exhausted = true;
    nextRequest(); // the call closes only after this read, and the other calls of the read need the room now
    if (onExhausted != null) {
      onExhausted.run();
    }
  }

  /// Charges a response for which its request has not reserved the room.
  ///
  /// @return false if there is no room
  public boolean chargeAnswer(long bytes) {
    return lifetime.costOfAnswer(bytes) <= AnswerMemory.SMALL_BYTES
        || lifetime.answerBytes() > 0
        || lifetime.tryCharge(lifetime.costOfAnswer(bytes), true);
  }

  /// Whether [#outputSpilled] could free anything.
  public boolean holdsBudget() {
    return lifetime.chargedBytes() + lifetime.answerBytes() > 0;
  }

  /// All but [#KEPT_BYTES] of the unsent output has left the memory.
  public void outputSpilled() {
    lifetime.refundAnswer();
    awaitsClient();
  }

  /// The response has begun, and the rest depends on the client's pace. So the call frees what others may wait for.
  void awaitsClient() {
    boolean needsRequest = !lifetime.hasEnded() && requestBytes() > KEPT_BYTES;
    if (queue != null && !isClosed && !exhausted && !needsRequest && tryCountAsConnection()) {
      nextRequest();
      leaveQueue();
    }
  }

  private void leaveQueue() {
    Runnable leave = leaveQueue;
    leaveQueue = null;
    if (leave != null) {
      leave.run();
    }
  }

  /// Releases the call's charge. It returns to the budget when no part of the member holds the request any more.
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    chargedForRequest = 0;
    if (countsAsConnection) {
      budget.closeStream(client, fixedBytes);
    }
    if (isWaiting) {
      lifetime.end();
    }
    lifetime.release();
    leaveQueue();
  }
}
