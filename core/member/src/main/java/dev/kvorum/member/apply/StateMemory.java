package dev.kvorum.member.apply;

import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.state.RequestCost;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.request.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether there is memory for what writes leave behind: their values until bolt has them, their keys and leases for as
/// long as they exist. The apply loop looks; any thread may ask.
public final class StateMemory {
  private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);

  /// What a write of a short key and value costs.
  private static final int SMALL_BYTES = 1024;

  /// Values that may wait for bolt before writes are turned away; less where memory is scarce.
  private static final long PENDING_BYTES_MAX = 256L << 20;

  private final StateMachine machine;
  private final MemoryBudget memory;
  private volatile boolean full;
  private volatile boolean crowded;
  /// Whether nothing was written since the last compaction. What that found deleted at its own revision it has kept,
  /// for one at a later revision: which there would never be if not even a small write were taken.
  private volatile boolean allCompacted;

  public StateMemory(StateMachine machine, MemoryBudget memory) {
    this.machine = machine;
    this.memory = memory;
  }

  /// Whether so much waits for bolt that writes must.
  public boolean isFull() {
    return full;
  }

  public boolean hasRoomFor(Request request) {
    long cost = RequestCost.of(request);
    boolean movesOn = allCompacted && cost <= SMALL_BYTES && !(request instanceof Request.LeaseGrant);
    return !full && (!crowded || cost == 0 || movesOn);
  }

  /// On the apply loop.
  public void look() {
    allCompacted = machine.keys().currentRevision() == machine.keys().compactRevision();
    full = machine.backend().pendingBytes() > Math.min(PENDING_BYTES_MAX, memory.partBytes() / 2);
    long bytes = machine.keys().heapBytes() + machine.leases().heapBytes();
    if (crowded != bytes > memory.partBytes()) {
      crowded = !crowded;
      LOG.atWarn()
          .addKeyValue("bytes", bytes)
          .addKeyValue("max-bytes", memory.partBytes())
          .log(crowded ? "keys and leases take too much memory; refusing more" : "keys and leases have memory again");
    }
  }

  /// Another state has taken this one's place; nothing of it waits.
  public void replaced() {
    full = false;
  }
}
