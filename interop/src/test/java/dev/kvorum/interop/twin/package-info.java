/// The twin trial: other people's clients meet the same fault on etcd and on Kvorum, and must fare no worse on Kvorum.
///
/// [TwinTrial] plays a [Scenario] on two [Twin]s at once. Each twin is a cluster with [Application]s, which use their
/// [Library] through a [Driver]. The [Judge] compares the [Observation]s of both twins. `interop/README.md` has the
/// rules, and `bin/trial twin` starts [Main].
@NullMarked
package dev.kvorum.interop.twin;

import org.jspecify.annotations.NullMarked;
