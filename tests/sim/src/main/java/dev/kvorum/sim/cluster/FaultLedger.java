package dev.kvorum.sim.cluster;

import java.util.HashSet;
import java.util.Set;

/// What the simulator has done to the data of each member ID. An excuse ends when the member gets a new ID.
public final class FaultLedger {
  private final Set<Long> lost = new HashSet<>();
  private final Set<Long> damaged = new HashSet<>();
  private final Set<Long> copied = new HashSet<>();
  private final Set<Long> changedCanary = new HashSet<>();
  private final Set<Long> differing = new HashSet<>();
  private final Set<Long> slowed = new HashSet<>();
  private final Set<Long> addedByOperator = new HashSet<>();
  private final Set<Long> removedByOperator = new HashSet<>();

  public void lost(long id) {
    lost.add(id);
  }

  public void damaged(long id) {
    damaged.add(id);
  }

  void copied(long id) {
    copied.add(id);
  }

  void changedCanary(long id, boolean hasValidChecksums) {
    damaged.add(id);
    changedCanary.add(id);
    if (hasValidChecksums) {
      differing.add(id);
    }
  }

  /// A leader that [#differs] sends its database to `id`, which may refuse it.
  public void offeredChangedCanary(long id) {
    changedCanary.add(id);
    differing.add(id);
  }

  void slowed(long id) {
    slowed.add(id);
  }

  public void addedByOperator(long id) {
    addedByOperator.add(id);
  }

  /// The request is about to be sent.
  public void removedByOperator(long id) {
    removedByOperator.add(id);
  }

  public boolean isAddedByOperator(long id) {
    return addedByOperator.contains(id);
  }

  public boolean isRemovedByOperator(long id) {
    return removedByOperator.contains(id);
  }

  public boolean isLost(long id) {
    return lost.contains(id);
  }

  /// Whether a file was changed, or replaced by an old copy. The change may be harmless.
  public boolean isDamaged(long id) {
    return damaged.contains(id);
  }

  /// Whether the files were replaced by copies that a member can tell from its own.
  public boolean isCopied(long id) {
    return copied.contains(id);
  }

  public boolean isIntact(long id) {
    return !isLost(id) && !isDamaged(id) && !isRemovedByOperator(id);
  }

  public boolean hasChangedCanary(long id) {
    return changedCanary.contains(id);
  }

  public boolean hasAnyChangedCanary() {
    return !changedCanary.isEmpty();
  }

  /// Whether the [Canary] was changed under valid checksums, so that only a comparison can find the change.
  public boolean differs(long id) {
    return differing.contains(id);
  }

  public boolean wasSlowed(long id) {
    return slowed.contains(id);
  }
}
