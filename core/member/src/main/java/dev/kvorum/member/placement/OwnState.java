package dev.kvorum.member.placement;

import dev.kvorum.member.consensus.SyncTotals;
import dev.kvorum.state.membership.MembershipView;

/// What [Placement] needs to know of the rest of its member. Called on the raft loop.
public interface OwnState {
  MembershipView membership();

  boolean isReady();

  boolean needsReplacement();

  long appliedIndex();

  SyncTotals syncTotals();

  boolean isDefragmenting();
}
