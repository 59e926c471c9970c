/// The log and who leads: start at [RaftLoop], which owns raft, and [Proposals], the way in.
@NullMarked
package dev.kvorum.member.consensus;

import org.jspecify.annotations.NullMarked;
