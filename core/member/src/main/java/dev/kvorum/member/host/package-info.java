/// The dependencies and listeners of a member. Start at [Surroundings].
@NullMarked
package dev.kvorum.member.host;

import org.jspecify.annotations.NullMarked;
