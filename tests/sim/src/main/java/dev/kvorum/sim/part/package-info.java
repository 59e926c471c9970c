/// One part of a member, alone with its disk: the log, and the database. What a cluster comes to once in a thousand
/// stories, it comes to many times in one.
@org.jspecify.annotations.NullMarked
package dev.kvorum.sim.part;
