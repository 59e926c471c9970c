/// The dependencies and listeners of a member. Start at [MemberContext].
@NullMarked
package dev.kvorum.member.host;

import org.jspecify.annotations.NullMarked;
