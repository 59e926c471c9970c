package dev.kvorum.member.apply;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.state.RequestCost;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the memory that writes occupy: values until bolt has committed them, and keys and leases while they exist.
/// The apply loop measures; any thread may read.
public final class StateMemory {
  private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);

  /// What a write of a short key and value costs.
  private static final int SMALL_BYTES = 1024;

  private static final int EARLY_COMMIT_PARTS = 4;

  /// While users and roles take at most this part of the memory for keys, a full member still accepts more of them.
  private static final int FEW_USERS_PARTS = 16;

  private final StateMachine machine;
  private final MemoryBudget memory;
  private final KeyMemoryReserve reserve = new KeyMemoryReserve();
  private volatile long pendingBytes;
  private volatile long keyBytes;
  private volatile boolean crowded;
  private volatile boolean hasManyUsers;
  /// Whether nothing was written since the last compaction. A compaction keeps the tombstones at its own revision, and
  /// only a compaction at a later revision frees them. So a small write must be accepted even when memory is full.
  private volatile boolean allCompacted;

  public StateMemory(StateMachine machine, MemoryBudget memory) {
    this.machine = machine;
    this.memory = memory;
  }

  /// The values that bolt has not committed yet.
  public long pendingBytes() {
    return pendingBytes;
  }

  /// Whether the pending values are large enough to need an early commit.
  public boolean isCommitDue() {
    return pendingBytes > restingBytesMax();
  }

  /// The pending values that may wait for the next regular commit.
  public long restingBytesMax() {
    return memory.share(Part.WRITES) / EARLY_COMMIT_PARTS;
  }

  /// Whether keys and leases have reached their limit.
  public boolean isCrowded() {
    return crowded;
  }

  /// What the keys and leases take.
  public long keyBytes() {
    return keyBytes;
  }

  /// The same as a part of their limit.
  public int keyPercent() {
    return Math.clamp(100 * keyBytes / Math.max(1, memory.keyBytesMax()), 0, Integer.MAX_VALUE);
  }

  /// Whether the keys would fit twice. On the apply loop.
  public boolean hasRoomForSecondIndex() {
    return 2 * machine.keyBytes() <= memory.keyBytesMax();
  }

  public boolean hasRoomFor(Request request, Supplier<KvView> views) {
    if (crowded && hasManyUsers && addsUsersOrRights(request)) {
      return false;
    }
    long cost = RequestCost.of(request);
    boolean movesOn = allCompacted && cost <= SMALL_BYTES && !(request instanceof Request.LeaseGrant);
    return !crowded || cost == 0 || movesOn || reserve.admits(request, views);
  }

  private static boolean addsUsersOrRights(Request request) {
    return request instanceof AuthRequest.UserAdd
        || request instanceof AuthRequest.UserGrantRole
        || request instanceof AuthRequest.RoleAdd
        || request instanceof AuthRequest.RoleGrantPermission;
  }

  /// On the apply loop.
  public void look() {
    allCompacted = machine.keys().currentRevision() == machine.keys().compactRevision();
    pendingBytes = machine.backend().pendingBytes();
    long bytes = machine.keyBytes();
    keyBytes = bytes;
    hasManyUsers = machine.auth().heapBytes() > memory.keyBytesMax() / FEW_USERS_PARTS;
    memory.keysTake(bytes);
    reserve.observe(memory.keyBytesMax(), bytes, machine.keys().compactRevision());
    if (crowded != bytes > memory.keyBytesMax()) {
      crowded = !crowded;
      LOG.atWarn()
          .addKeyValue("bytes", bytes)
          .addKeyValue("max-bytes", memory.keyBytesMax())
          .log(crowded ? "keys and leases take too much memory; refusing more" : "keys and leases have memory again");
    }
  }

  /// A snapshot has replaced the state, so no values are pending.
  public void replaced() {
    pendingBytes = 0;
  }
}
