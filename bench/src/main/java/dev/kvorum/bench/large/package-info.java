/// Stores with millions of keys: [Million] and [Large].
@NullMarked
package dev.kvorum.bench.large;

import org.jspecify.annotations.NullMarked;
