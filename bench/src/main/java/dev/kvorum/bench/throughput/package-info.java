/// The rows `put`, `txn`, `range`, `watch` and `lease-keepalive`. Start at [Rows]. [Burst] measures large puts.
@NullMarked
package dev.kvorum.bench.throughput;

import org.jspecify.annotations.NullMarked;
