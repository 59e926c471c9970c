/// A quiet client beside a noisy one. Start at [Neighbours].
@NullMarked
package dev.kvorum.bench.neighbours;

import org.jspecify.annotations.NullMarked;
