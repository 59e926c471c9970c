/// The Lock and Election RPCs, for callers without a client library. Both use the keys under a name, and the oldest key
/// wins. etcd's clients write the same keys, so all share one queue. Start at
/// [dev.kvorum.member.concurrency.LockService].
@NullMarked
package dev.kvorum.member.concurrency;

import org.jspecify.annotations.NullMarked;
