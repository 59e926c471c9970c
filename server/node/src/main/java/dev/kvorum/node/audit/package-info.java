/// Who did what, when, from where, and what came of it (`--audit-log-path`): start at [AuditLog].
@NullMarked
package dev.kvorum.node.audit;

import org.jspecify.annotations.NullMarked;
