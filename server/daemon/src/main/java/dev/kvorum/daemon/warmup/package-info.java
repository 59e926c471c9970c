/// Makes the JVM compile the request path before clients depend on it. [dev.kvorum.daemon.warmup.WarmUp] decides when,
/// and [dev.kvorum.daemon.warmup.Workload] sends the requests.
@NullMarked
package dev.kvorum.daemon.warmup;

import org.jspecify.annotations.NullMarked;
