/// Trials of real clusters: processes that are killed, paused, cut off, exchanged and replaced while clients use them,
/// judged by what judges the simulator's.
///
/// Starting point: [Trial], of which each does one kind of harm; [Load], the clients, and the verdict on what they
/// heard. `bin/trial` runs any of them at length, `ClusterTrialTest` a little of each.
@NullMarked
package dev.kvorum.interop.trial;

import org.jspecify.annotations.NullMarked;
