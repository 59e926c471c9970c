/// Lists of watchers, leases and locks.
@NullMarked
package dev.kvorum.inspect.coordination;

import org.jspecify.annotations.NullMarked;
