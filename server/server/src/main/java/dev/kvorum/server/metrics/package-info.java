/// The metrics of the process and its JVM. A member's metrics are in [dev.kvorum.member.metrics.EtcdMetrics].
@NullMarked
package dev.kvorum.server.metrics;

import org.jspecify.annotations.NullMarked;
