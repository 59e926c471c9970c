/// The clock and the threads of an embedded cluster: real, or moved by a test.
@NullMarked
package dev.kvorum.embed.scheduling;

import org.jspecify.annotations.NullMarked;
