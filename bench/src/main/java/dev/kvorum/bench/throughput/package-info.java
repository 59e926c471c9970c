/// The rows `put`, `txn`, `range`, `watch` and `lease-keepalive`. Start at [Rows].
@NullMarked
package dev.kvorum.bench.throughput;

import org.jspecify.annotations.NullMarked;
