/// Kvorum's own calls, which describe a cluster to `etcdctl` and the console. They change nothing. This package has
/// what they share, and each package below it has one service of `inspectpb`.
@NullMarked
package dev.kvorum.member.inspect;

import org.jspecify.annotations.NullMarked;
