/// The metrics page in the text format of Prometheus. [dev.kvorum.member.metrics.EtcdMetrics] declares what a member
/// counts.
@NullMarked
package dev.kvorum.node.metrics;

import org.jspecify.annotations.NullMarked;
