/// From committed entries to the state, and from there to whoever waits: start at [ApplyLoop].
@NullMarked
package dev.kvorum.member.apply;

import org.jspecify.annotations.NullMarked;
