package dev.kvorum.api.doctor;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one member knows about a recovery.
///
/// @param settings null if the member has not told them
/// @param waitingPeers the other members and former members that run, but take no part in Raft
/// @param replacingHistory the timeline of a cluster that has taken the place of this one, or the empty string
public record RecoveryFacts(
    @Nullable RecoverySettings settings, List<WaitingPeer> waitingPeers, String replacingHistory) {
  public static final RecoveryFacts NONE = new RecoveryFacts(null, List.of(), "");

  /// @param state of its start, such as `fenced`
  /// @param reason empty if it has given none
  public record WaitingPeer(String name, String state, String reason) {}
}
