/// Small clusters under everyday load: starts, steady puts, a failover, a read replica and `etcdctl`.
@NullMarked
package dev.kvorum.bench.everyday;

import org.jspecify.annotations.NullMarked;
