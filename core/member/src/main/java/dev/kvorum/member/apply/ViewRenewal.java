package dev.kvorum.member.apply;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tells the responses that wait for slow clients when to move to the newest view. Owned by the apply loop.
///
/// A view keeps the values in memory that bolt had not committed when the view was taken. So many views of different
/// ages would keep many times [Part#WRITES].
public final class ViewRenewal {
  /// Views are renewed whenever this part of the memory for writes has been applied.
  private static final int PARTS = 8;

  private final MemoryBudget memory;
  private final List<Runnable> holders = new CopyOnWriteArrayList<>();
  private long appliedBytes;

  public ViewRenewal(MemoryBudget memory) {
    this.memory = memory;
  }

  /// Any thread.
  ///
  /// @param renew must not block
  public void add(Runnable renew) {
    holders.add(renew);
  }

  /// Entries of that size are applied and published.
  public void applied(long bytes) {
    appliedBytes += bytes;
    if (appliedBytes > memory.share(Part.WRITES) / PARTS) {
      appliedBytes = 0;
      holders.forEach(Runnable::run);
    }
  }
}
