/// What somebody looks at who wants to know what a member is doing: start at [DebugPages].
@NullMarked
package dev.kvorum.server.debug;

import org.jspecify.annotations.NullMarked;
