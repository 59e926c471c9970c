/// Verifies this member's files in the background.
@NullMarked
package dev.kvorum.member.healing.scrub;

import org.jspecify.annotations.NullMarked;
