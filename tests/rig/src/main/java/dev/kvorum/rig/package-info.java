/// The cluster rig: processes of Kvorum or etcd on this machine, for the tests in `interop` and for the benchmarks.
///
/// Starting point: [Cluster], which consists of [Node]s. [Conditions] set the distance and the memory limit. A [Relay]
/// delays, throttles or cuts the traffic of one member. [StalledClients] stop reading or sending. [Network] drops
/// and delays packets in the kernel, and needs root.
@NullMarked
package dev.kvorum.rig;

import org.jspecify.annotations.NullMarked;
