/// How a member comes to its cluster, and what members ask each other besides raft.
///
/// Start at [ClusterEntry] for the first start of a member; at [PeerEndpoints] and [PeerHttpApi] for the two ends of a
/// question.
@NullMarked
package dev.kvorum.server.cluster;

import org.jspecify.annotations.NullMarked;
