package dev.kvorum.member.read;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.FairSlots;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Resource;
import dev.kvorum.member.request.WaitingTask;
import java.util.function.Consumer;

/// Charges a response that is built completely in memory. If there is no room, its request waits. Any thread.
///
/// A waiting request holds neither a view nor a response. It gets its room from a fixed part of the budget, which may
/// reach into the overdraft. So the waiting requests cannot keep each other from finishing.
public final class AnswerMemory {
  /// The fixed charge of a call covers such a response.
  public static final long SMALL_BYTES = 512;

  /// With the reserve of the gate, that is a quarter of the budget.
  private static final int WAITED_PARTS = 5;

  /// A connection that holds at most this part of the budget is *quiet*.
  private static final int QUIET_PARTS = 16;

  private final MemoryBudget memory;
  private final FairSlots slots;

  public AnswerMemory(MemoryBudget memory, Fairness fairness, int waitingMax) {
    this.memory = memory;
    this.slots = new FairSlots(fairness, Resource.MEMORY, () -> memory.share(Part.REQUESTS) / WAITED_PARTS, waitingMax);
  }

  /// Charges the response, unless its request has to wait.
  ///
  /// @param again runs after the wait, at the caller's home, with `answerBytes` charged
  /// @return false if `again` or `refuse` will run
  public boolean tryCharge(Caller caller, long answerBytes, Runnable again, Consumer<EtcdException> refuse) {
    Lifetime lifetime = caller.lifetime();
    long bytes = lifetime.costOfAnswer(answerBytes);
    long reserved = lifetime.answerBytes();
    // A response that grows during each wait must not wait for ever.
    if (bytes <= Math.max(SMALL_BYTES, reserved + reserved / 8)) {
      return true;
    }
    if (hasRoom(lifetime, bytes - reserved)) {
      lifetime.chargeAnswer(bytes, () -> {});
      return true;
    }
    lifetime.refundAnswer();
    await(caller, bytes, new WaitingTask(caller, again, refuse));
    return false;
  }

  /// Whether such a response would keep all other waiting reads from their memory.
  public boolean isLarge(Caller caller, long answerBytes) {
    return caller.lifetime().costOfAnswer(answerBytes) > memory.share(Part.REQUESTS) / WAITED_PARTS;
  }

  private boolean hasRoom(Lifetime lifetime, long bytes) {
    long limit = memory.limitBytes();
    long used = memory.usedBytes() + bytes;
    return used <= limit / 4 || used <= limit / 8 * 5 && lifetime.isQuiet(limit / QUIET_PARTS - bytes);
  }

  private void await(Caller caller, long bytes, WaitingTask read) {
    if (bytes > memory.answerBytesMax()) {
      memory.countRefusal();
      read.refuse(MemoryBudget.refusal());
    } else { // a byte takes about a nanosecond to send
      memory.await(slots, caller, bytes, bytes, end -> begin(bytes, read, end), read::refuse);
    }
  }

  /// The last response that enters may exceed the gate's capacity, but not the overdraft.
  private void begin(long bytes, WaitingTask read, Runnable end) {
    if (bytes > memory.limitBytes() / QUIET_PARTS && memory.usedBytes() + bytes > memory.plan().acceptBytesMax()) {
      memory.countShortage();
      end.run();
      read.refuse(MemoryBudget.refusal());
    } else {
      read.caller().lifetime().chargeAnswer(bytes, end);
      read.run();
    }
  }
}
