package dev.kvorum.node.call;

import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryShares;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One call's share of the memory budget, from the moment its headers are read until its last byte has left.
///
/// A request is charged while it arrives, at twice its size: as it was decoded, and as the log entry that it becomes.
/// The fixed charge of every call covers a small request.
///
/// Owned by the call's loop. The member knows the account as a [Lifetime].
public final class CallAccount {
  /// The fixed charge: stream, headers, a small request and a small response.
  public static final long CALL_BYTES = 2_560;

  private static final long SMALL_MESSAGE_BYTES = 256;

  /// A stream handles its requests one at a time, and must not end for a short one while the budget is full.
  private static final long STREAM_MESSAGE_BYTES = 1024;

  private static final long LARGE_MESSAGE_BYTES = 16 * 1024;
  private static final int REQUEST_COPIES = 2;

  private final MemoryBudget budget;
  private final Lifetime lifetime;
  private final long fixedBytes;

  /// Null until the call's client is known.
  private MemoryShares.@Nullable Share share;

  /// Null unless the call is counted as a stream.
  private @Nullable ClientId streamClient;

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
    exhausted = !lifetime.tryCharge(fixedBytes, false);
  }

  public Lifetime lifetime() {
    return lifetime;
  }

  /// Moves the fixed charge of a new call out of the budget: see [MemoryBudget#tryOpenStream].
  void countAsStream(ClientId client) {
    lifetime.refund(lifetime.chargedBytes());
    exhausted = !budget.tryOpenStream(client, fixedBytes);
    streamClient = exhausted ? null : client;
  }

  /// From now on, the call is also limited by its client's share of the budget.
  public void limitBy(MemoryShares.Share ofClient) {
    share = ofClient;
    exhausted |= !lifetime.limitBy(ofClient);
  }

  /// Whether a charge has failed because the client had its share, although the budget had room.
  boolean isOverShare() {
    return share != null && share.isExceeded();
  }

  /// Whether the transport may hold a large request back, for fair admission.
  public boolean mayWait() {
    return share != null && share.isEnforced();
  }

  public void beginWait() {
    Objects.requireNonNull(share).beginWait();
  }

  /// Ends the wait with a refusal.
  public void refuseWaiting() {
    Objects.requireNonNull(share).refuseWaiting();
    exhaust();
  }

  public void endWait() {
    waitedNanos = Objects.requireNonNull(share).endWait();
  }

  /// For how long the request was held back.
  long waitedNanos() {
    return waitedNanos;
  }

  /// Sets the action for when the budget has no room for a request. It runs at once if there was no room for the call.
  public void onExhausted(Runnable reject) {
    onExhausted = reject;
    if (exhausted) {
      reject.run();
    }
  }

  /// The next request starts to arrive, so the previous one has been handled.
  public void nextRequest() {
    refundRequest();
  }

  private void refundRequest() {
    if (chargedForRequest > 0) {
      lifetime.refund(chargedForRequest);
      chargedForRequest = 0;
    }
  }

  /// The size of the current request, or 0 if the fixed charge covers it.
  public long requestBytes() {
    return chargedForRequest / REQUEST_COPIES;
  }

  /// The current request has grown to `bytes`, on the wire or decompressed.
  ///
  /// @return false if the budget is exhausted; the transport then discards the request
  public boolean requestGrewTo(long bytes) {
    long due = REQUEST_COPIES * bytes - chargedForRequest;
    if (exhausted || bytes <= (streamClient == null ? SMALL_MESSAGE_BYTES : STREAM_MESSAGE_BYTES) || due <= 0) {
      return !exhausted;
    }
    if (!isClosed && lifetime.tryCharge(due, bytes > LARGE_MESSAGE_BYTES)) {
      chargedForRequest += due;
      return true;
    }
    exhaust();
    return false;
  }

  private void exhaust() {
    exhausted = true;
    refundRequest(); // the call closes only after this read, and the other calls of the read need the room now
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

  /// Releases the call's charge. It returns to the budget when no part of the member holds the request any more.
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    chargedForRequest = 0;
    if (share != null) {
      share.endWait();
    }
    if (streamClient != null) {
      budget.closeStream(streamClient, fixedBytes);
    }
    lifetime.release();
  }
}
