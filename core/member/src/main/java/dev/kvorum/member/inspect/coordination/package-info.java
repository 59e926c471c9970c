/// Lists of watchers, leases and locks.
@NullMarked
package dev.kvorum.member.inspect.coordination;

import org.jspecify.annotations.NullMarked;
