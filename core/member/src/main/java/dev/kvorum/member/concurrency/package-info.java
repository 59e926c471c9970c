/// Locks and elections, kept by this member for callers that have no client library: both are keys under a name, and
/// the oldest wins. The keys are those that etcd's own clients write, so all of them queue up together. Start at
/// [dev.kvorum.member.concurrency.LockService].
@NullMarked
package dev.kvorum.member.concurrency;

import org.jspecify.annotations.NullMarked;
