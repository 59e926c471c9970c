/// Sums by prefix, the search in keys and values, and the history of keys and prefixes.
@NullMarked
package dev.kvorum.inspect.keyspace;

import org.jspecify.annotations.NullMarked;
