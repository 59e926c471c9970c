/// Alarms, which restrict the cluster until they are cleared. Starting point: [Alarms].
@NullMarked
package dev.kvorum.state.alarm;

import org.jspecify.annotations.NullMarked;
