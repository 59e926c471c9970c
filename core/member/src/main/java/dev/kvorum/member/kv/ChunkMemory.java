package dev.kvorum.member.kv;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.Caller;
import org.jspecify.annotations.Nullable;

/// Charges the chunks of one large response, one at a time. So a slow reader holds only its position and its last
/// chunk. Used by the steps of the response.
final class ChunkMemory {
  private final AnswerMemory answers;
  private final Caller caller;

  /// Whether the response holds room for a chunk throughout. It must not wait for more, because others may wait for the
  /// room that it holds.
  private boolean isPrepaid;
  /// Refunds what the response holds besides its chunks.
  private Runnable refund;
  /// Whether the last chunk was dropped. It is read again with the same size.
  private boolean wasDropped;
  private int chunkBytes;
  private volatile boolean isWaiting;
  private volatile @Nullable EtcdException refusal;

  /// Takes over what the caller has been charged for the response, such as the room to sort a range.
  ChunkMemory(AnswerMemory answers, Caller caller) {
    this.answers = answers;
    this.caller = caller;
    this.isPrepaid = caller.lifetime().answerBytes() > 0;
    this.refund = caller.lifetime().detachAnswer();
  }

  /// Gives the prepaid room to the responses that wait for it, if `heldBytes` can count as the client's connection.
  void keepOnly(long heldBytes) {
    Runnable kept = isPrepaid ? answers.tryCountAsConnection(heldBytes) : null;
    if (kept != null) {
      refund.run();
      refund = kept;
      isPrepaid = false;
    }
  }

  boolean isPrepaid() {
    return isPrepaid;
  }

  void countAbandoned() {
    answers.countAbandoned();
  }

  void close() {
    refund.run();
  }

  /// How large the next chunk should be.
  int nextChunkBytes() {
    chunkBytes = wasDropped ? chunkBytes : answers.chunkBytes();
    return chunkBytes;
  }

  /// Replaces the charge for the chunk before.
  ///
  /// @param afterWait runs on any thread
  /// @return false if the chunk must be dropped, and read again after the wait
  boolean tryCharge(int size, Runnable afterWait) {
    if (isPrepaid) {
      caller.lifetime().chargeAnswer(size, () -> {}); // the last chunk outlasts the prepaid room
      return true;
    }
    if (!wasDropped) {
      caller.lifetime().refundAnswer(); // or one turn at the gate would last for the whole response
    }
    isWaiting = true;
    boolean hasRoom =
        answers.tryChargeChunk(caller, size, () -> endWait(null, afterWait), why -> endWait(why, afterWait));
    wasDropped = !hasRoom;
    if (hasRoom) {
      isWaiting = false;
    }
    return hasRoom;
  }

  private void endWait(@Nullable EtcdException why, Runnable afterWait) {
    refusal = why;
    isWaiting = false;
    afterWait.run();
  }

  /// Any thread.
  boolean isWaiting() {
    return isWaiting;
  }

  /// Whether a step may read a chunk.
  ///
  /// @throws EtcdException if the wait has ended with a refusal
  boolean mayRead() {
    if (isWaiting) {
      return false;
    }
    EtcdException why = refusal;
    if (why != null) {
      throw why;
    }
    return true;
  }
}
