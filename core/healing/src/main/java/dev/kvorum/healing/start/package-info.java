/// The start of a member with `--initial-cluster-state=auto` or `--self-heal`, as a state machine: start at
/// [StartMachine]. Each [dev.kvorum.healing.join.StartState] has a class of its name.
@NullMarked
package dev.kvorum.healing.start;

import org.jspecify.annotations.NullMarked;
