package dev.kvorum.ctl;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The cluster as one endpoint shows it. [EndpointViews] collects the views.
///
/// @param isGiven false for the advertised URL of a member
/// @param appliedIndex from before the linearizable reads of all endpoints
/// @param read null if the member has no quorum, or does not serve the read
record EndpointView(
    String endpoint, boolean isGiven, long clusterId, long memberId, long appliedIndex, @Nullable Read read) {

  /// A linearizable read of the member list.
  ///
  /// @param isStable whether a second read, after the first reads of all endpoints, has returned the same members
  /// @param commitIndex from after the read; `Long.MAX_VALUE` if it is unknown
  record Read(Set<Listed> members, boolean isStable, long commitIndex) {
    boolean lists(long id) {
      return members.stream().anyMatch(member -> member.id() == id);
    }
  }

  record Listed(long id, String name, Set<String> clientUrls) {}
}
