/// Kvorum's own calls, which describe a cluster to `etcdctl` and the console. They change no replicated data.
/// Start at [InspectionServices]. Each package below this one, except `common` and `times`, has one service of
/// `inspectpb`.
@NullMarked
package dev.kvorum.inspect;

import org.jspecify.annotations.NullMarked;
