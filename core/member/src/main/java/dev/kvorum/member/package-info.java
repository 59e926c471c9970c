/// One running member of a cluster: start at [Member].
///
/// Nothing here knows a socket or a gRPC type, so that the simulator runs the real member. Packages are by subject, and
/// each may use those before it: `call` and `config`; `access`, `metrics`, `peer` and `host`; then `apply` (what is
/// committed), `consensus` (the log and raft) and `maintenance` (the file, and jobs that follow from what is applied);
/// then what clients ask: `kv`, `watch`, `lease`, `cluster` and `auth`, and what `concurrency` makes of them.
/// `bootstrap` finds out what a start has to go on with, `corruption` whether members hold the same.
///
/// What only Kvorum has is in the modules above this one. Each of them is an [Extension].
@NullMarked
package dev.kvorum.member;

import org.jspecify.annotations.NullMarked;
