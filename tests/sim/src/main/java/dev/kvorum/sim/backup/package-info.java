/// The continuous backup in a run: a simulated object store, its faults, and the judges of its content.
@NullMarked
package dev.kvorum.sim.backup;

import org.jspecify.annotations.NullMarked;
