package dev.kvorum.member;

import dev.kvorum.member.consensus.SyncTotals;
import dev.kvorum.member.placement.OwnState;
import dev.kvorum.state.membership.MembershipView;

/// The [OwnState] of a running member.
record PlacementFacts(Replica replica) implements OwnState {
  @Override
  public MembershipView membership() {
    return replica.state.membership();
  }

  @Override
  public boolean isReady() {
    return replica.isReady();
  }

  @Override
  public boolean needsReplacement() {
    return replica.damage.needsReplacement();
  }

  @Override
  public long appliedIndex() {
    return replica.applyLoop.appliedIndex();
  }

  @Override
  public SyncTotals syncTotals() {
    return replica.logLoop.syncTotals();
  }

  @Override
  public boolean isDefragmenting() {
    return replica.jobs.defragmentation().isRunning();
  }
}
