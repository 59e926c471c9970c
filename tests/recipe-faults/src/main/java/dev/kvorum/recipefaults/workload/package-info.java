/// The workload and the judge of each recipe. Start with [dev.kvorum.recipefaults.workload.Workload].
///
/// State that processes share has no locks, because a paused process could hold a lock or be the next in line for it.
@NullMarked
package dev.kvorum.recipefaults.workload;

import org.jspecify.annotations.NullMarked;
