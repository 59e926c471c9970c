package dev.kvorum.member.read;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryGate;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.request.WaitingTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Charges a response, or one chunk of a large response. If there is no room, its request waits. Any thread.
///
/// A waiting request holds no response. It gets its room from a part of the budget that may reach into the overdraft.
/// So the waiting requests cannot keep each other from finishing.
public final class AnswerMemory {
  /// The fixed charge of a call covers such a response.
  public static final long SMALL_BYTES = 512;

  private static final int CHUNK_BYTES_MIN = 32 * 1024;
  private static final int CHUNK_BYTES_MAX = 1 << 20;
  /// A chunk as records and encoded, and the unsent rest of the chunk before.
  private static final int CHUNK_COPIES = 3;

  /// The most that the chunks of one response take at a time, unless a single record is larger.
  public static final long CHUNKS_BYTES = CHUNK_COPIES * CHUNK_BYTES_MAX;

  private static final int ASSURED_PARTS = 6;
  private static final int CEILING_QUARTERS = 2;

  private final MemoryBudget memory;
  private final MemoryGate gate;

  public AnswerMemory(Fairness fairness) {
    this.memory = fairness.budget();
    this.gate = new MemoryGate(fairness, ASSURED_PARTS, CEILING_QUARTERS);
  }

  /// Charges the response, unless its request has to wait.
  ///
  /// @param again runs after the wait, at the caller's home, with `answerBytes` charged
  /// @return false if `again` or `refuse` will run
  public boolean tryCharge(Caller caller, long answerBytes, Runnable again, Consumer<EtcdException> refuse) {
    return tryChargeCost(caller, caller.lifetime().costOfAnswer(answerBytes), again, refuse);
  }

  /// The same for a chunk. It is never too large, because its response has begun.
  public boolean tryChargeChunk(Caller caller, long chunkBytes, Runnable again, Consumer<EtcdException> refuse) {
    long bytes = Math.min(CHUNK_COPIES * chunkBytes, memory.limitBytes() / ASSURED_PARTS);
    return caller.lifetime().costOfAnswer(chunkBytes) == 0 || tryChargeCost(caller, bytes, again, refuse);
  }

  private boolean tryChargeCost(Caller caller, long bytes, Runnable again, Consumer<EtcdException> refuse) {
    Lifetime lifetime = caller.lifetime();
    long reserved = lifetime.answerBytes();
    // A response that grows during each wait must not wait for ever.
    if (bytes <= Math.max(SMALL_BYTES, reserved + reserved / 8)) {
      return true;
    }
    if (lifetime.hasRoomFor(bytes - reserved)) {
      lifetime.chargeAnswer(bytes, () -> {});
      return true;
    }
    lifetime.refundAnswer();
    await(caller, bytes, new WaitingTask(caller, again, refuse));
    return false;
  }

  /// Whether such a response would keep all other waiting reads from their memory.
  public boolean isLarge(Caller caller, long answerBytes) {
    return caller.lifetime().costOfAnswer(answerBytes) > memory.share(Part.REQUESTS) / ASSURED_PARTS;
  }

  /// The size for the next chunk of a large response. It shrinks as the budget fills, so that hundreds of slow readers
  /// cause no pressure.
  public int chunkBytes() {
    return Math.clamp((memory.limitBytes() / 4 - memory.usedBytes()) / 32, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
  }

  /// Counts what a response keeps for its client as memory of connections, for which no other response waits. Such
  /// responses leave half of that memory free.
  ///
  /// @return refunds it; null if there is no room
  public @Nullable Runnable tryCountAsConnection(long bytes) {
    if (memory.connectionBytes() + bytes > memory.plan().connectionBytesMax() / 2) {
      return null;
    }
    memory.countConnection(bytes);
    return () -> memory.countConnection(-bytes);
  }

  /// Counts a response that was ended because its client has stalled.
  public void countAbandoned() {
    memory.count(Protection.DISCONNECT);
  }

  private void await(Caller caller, long bytes, WaitingTask read) {
    if (bytes > memory.answerBytesMax()) {
      memory.countRefusal();
      read.refuse(MemoryBudget.refusal());
    } else {
      memory.count(Protection.RESPONSE_WAIT);
      gate.await(caller, bytes, end -> begin(bytes, read, end), read::refuse);
    }
  }

  /// A response that is larger than the gate's capacity must not exceed the overdraft.
  private void begin(long bytes, WaitingTask read, Runnable end) {
    if (bytes > memory.limitBytes() / ASSURED_PARTS && memory.usedBytes() + bytes > memory.plan().acceptBytesMax()) {
      memory.countShortage();
      end.run();
      read.refuse(MemoryBudget.refusal());
    } else {
      read.caller().lifetime().chargeAnswer(bytes, end);
      read.run();
    }
  }
}
