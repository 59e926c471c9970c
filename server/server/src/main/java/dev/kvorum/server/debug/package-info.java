/// The debug pages, which show what a running member does. Start at [DebugPages].
@NullMarked
package dev.kvorum.server.debug;

import org.jspecify.annotations.NullMarked;
