/// Founding and joining a cluster, and the peer requests other than Raft messages.
///
/// Start at [ClusterEntry] for a member's first start, and at [PeerEndpoints] and [PeerHttpApi] for the two sides of a
/// request.
@NullMarked
package dev.kvorum.server.cluster;

import org.jspecify.annotations.NullMarked;
