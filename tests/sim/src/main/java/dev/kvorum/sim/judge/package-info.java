/// The judges: each holds what it hears against one promise, by its name.
///
/// Starting point: [Judges], who calls those that go by what clients heard, once a story is over. The others listen to
/// members while it goes on, and say at once what they find.
@NullMarked
package dev.kvorum.sim.judge;

import org.jspecify.annotations.NullMarked;
