/// What keeps disk and memory in order, and the meaning of the Maintenance RPCs: start at [Upkeep].
@NullMarked
package dev.kvorum.member.maintenance;

import org.jspecify.annotations.NullMarked;
