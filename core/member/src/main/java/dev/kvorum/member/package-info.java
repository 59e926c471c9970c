/// One running member of a cluster: start at [Member].
///
/// Nothing here knows a socket or a gRPC type, so that the simulator runs the real member. Packages are by subject, and
/// each may use those before it: `request`, `config` and `reserve`; `access`, `metrics`, `peer` and `host`; then
/// `apply` (committed entries), `consensus` (the log and raft), `read` and `write` (where requests wait), `placement`
/// (where the leader belongs), `quota` and `storage` (the file, and jobs that follow from what is applied); then the
/// client services: `kv`, `watch`, `lease`, `cluster`, `auth`, `concurrency` and `maintenance`. `bootstrap` recovers
/// the data directory at a start, and `corruption` compares the members' keys.
///
/// What only Kvorum has is in the modules above this one. Each of them is an [Extension].
@NullMarked
package dev.kvorum.member;

import org.jspecify.annotations.NullMarked;
