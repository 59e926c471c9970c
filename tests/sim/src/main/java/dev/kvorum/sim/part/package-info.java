/// Crash tests of the WAL and of the database, each alone on a disk. They reach rare crash states far more often than a
/// cluster run does.
@org.jspecify.annotations.NullMarked
package dev.kvorum.sim.part;
