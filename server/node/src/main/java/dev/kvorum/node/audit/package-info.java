/// The audit log (`--audit-log-path`): the user, time, address and outcome of requests. Start at [AuditLog].
@NullMarked
package dev.kvorum.node.audit;

import org.jspecify.annotations.NullMarked;
