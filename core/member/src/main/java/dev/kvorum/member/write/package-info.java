/// The way of a write into the log. Start at [Proposals], where it enters, and at the states of a [Proposal].
@NullMarked
package dev.kvorum.member.write;

import org.jspecify.annotations.NullMarked;
