package dev.kvorum.member;

import dev.kvorum.api.doctor.RecoveryFacts;
import dev.kvorum.api.healingpb.MemberSettings;
import java.util.List;

/// What one [Extension] knows about a recovery, and another one reports to `doctor`. Any thread.
public interface RecoveryView {
  MemberSettings settings();

  /// The other members and former members that run, but take no part in Raft.
  List<RecoveryFacts.WaitingPeer> waitingPeers();
}
