/// Sums by prefix, and the search in keys and values.
@NullMarked
package dev.kvorum.inspect.keyspace;

import org.jspecify.annotations.NullMarked;
