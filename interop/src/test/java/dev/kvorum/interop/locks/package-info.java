/// Locks, elections and watches of Kvorum's Java client and `etcdctl`, against faults of real processes.
@NullMarked
package dev.kvorum.interop.locks;

import org.jspecify.annotations.NullMarked;
