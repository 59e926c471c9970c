/// Replication and leadership. Start at [RaftLoop], which owns Raft.
@NullMarked
package dev.kvorum.member.consensus;

import org.jspecify.annotations.NullMarked;
