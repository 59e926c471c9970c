/// The judges, each of which checks named properties.
///
/// Start at [Judges], which checks the clients' history after a run. The other judges observe the members during the
/// run, and report a violation at once.
@NullMarked
package dev.kvorum.sim.judge;

import org.jspecify.annotations.NullMarked;
