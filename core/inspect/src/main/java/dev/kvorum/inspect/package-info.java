/// Kvorum's own calls, which describe a cluster to `etcdctl` and the console. They change nothing. Start at
/// [InspectionServices]. Each package below this one, except `common`, has one service of `inspectpb`.
@NullMarked
package dev.kvorum.inspect;

import org.jspecify.annotations.NullMarked;
