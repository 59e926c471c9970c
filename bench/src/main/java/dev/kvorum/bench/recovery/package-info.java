/// The targets of self-healing and of the continuous backup: [Healing] and [Backup].
@NullMarked
package dev.kvorum.bench.recovery;

import org.jspecify.annotations.NullMarked;
