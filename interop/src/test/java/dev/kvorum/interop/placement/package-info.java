/// Where the leader is, and what clients notice when it moves, with real processes.
@NullMarked
package dev.kvorum.interop.placement;

import org.jspecify.annotations.NullMarked;
