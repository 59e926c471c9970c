/// Who the members are, what versions they speak, and how both change: start at [ClusterService].
@NullMarked
package dev.kvorum.member.cluster;

import org.jspecify.annotations.NullMarked;
