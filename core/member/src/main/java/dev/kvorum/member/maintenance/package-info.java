/// The Maintenance RPCs. Start at [MaintenanceService].
@NullMarked
package dev.kvorum.member.maintenance;

import org.jspecify.annotations.NullMarked;
