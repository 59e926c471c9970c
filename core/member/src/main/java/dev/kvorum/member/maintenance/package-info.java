/// The storage jobs and the Maintenance RPCs. Start at [StorageJobs].
@NullMarked
package dev.kvorum.member.maintenance;

import org.jspecify.annotations.NullMarked;
