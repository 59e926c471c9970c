package dev.kvorum.member.host;

import dev.kvorum.env.World;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.request.MemoryBudget;

/// The dependencies of a member, other than its configuration.
///
/// @param memory shared with all other members of this process
/// @param links to the other members of its cluster
/// @param audit receives the outcome of each client request
public record MemberContext(
    World world, MemoryBudget memory, PeerLinks links, Credentials credentials, Lifecycle lifecycle, Meters meters,
    RaftTap tap, AuditListener audit) {

  /// Without passwords and without an audit log.
  public MemberContext(
      World world, MemoryBudget memory, PeerLinks links, Lifecycle lifecycle, Meters meters, RaftTap tap) {
    this(world, memory, links, Credentials.WITHOUT_PASSWORDS, lifecycle, meters, tap, AuditListener.NONE);
  }

  /// The same, without metrics.
  public MemberContext(World world, MemoryBudget memory, PeerLinks links, Lifecycle lifecycle) {
    this(world, memory, links, lifecycle, Meters.NONE, RaftTap.NONE);
  }
}
