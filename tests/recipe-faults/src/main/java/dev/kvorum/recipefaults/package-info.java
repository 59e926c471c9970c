/// Runs the recipes under faults. Start with [dev.kvorum.recipefaults.FaultRun].
@NullMarked
package dev.kvorum.recipefaults;

import org.jspecify.annotations.NullMarked;
