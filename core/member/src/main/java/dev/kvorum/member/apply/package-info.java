/// Applies committed entries to the state and completes the waiting requests. Start at [ApplyLoop].
@NullMarked
package dev.kvorum.member.apply;

import org.jspecify.annotations.NullMarked;
