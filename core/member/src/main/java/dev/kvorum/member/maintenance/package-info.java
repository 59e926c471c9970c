/// The storage jobs and the Maintenance RPCs. Start at [Upkeep].
@NullMarked
package dev.kvorum.member.maintenance;

import org.jspecify.annotations.NullMarked;
