/// The membership, the cluster version, and changes to both. Start at [ClusterService].
@NullMarked
package dev.kvorum.member.cluster;

import org.jspecify.annotations.NullMarked;
