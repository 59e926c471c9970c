/// The twin trial: other people's clients meet the same fault on etcd and on Kvorum, and must fare no worse on Kvorum.
///
/// [TwinTrial] plays a [Scenario] on two [Twin]s at once. Each twin is a cluster with [Application]s, which use their
/// [Library] through a [Driver]. A [Comparison] judges the [Outcome]s of one play, and [Frequencies] decides which
/// harms count. `interop/README.md` has the rules, and `bin/trial twin` starts [Main].
@NullMarked
package dev.kvorum.interop.twin;

import org.jspecify.annotations.NullMarked;
