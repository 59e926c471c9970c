/// Replication and leadership. Start at [RaftLoop], which owns Raft, and [Proposals], where writes enter.
@NullMarked
package dev.kvorum.member.consensus;

import org.jspecify.annotations.NullMarked;
