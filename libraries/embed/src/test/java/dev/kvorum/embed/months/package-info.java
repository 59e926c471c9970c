/// Months of a cluster's life on the manual clock. Start at [MonthsTest]. [Agenda] runs the traffic, the
/// [Disturbances] and the checks at random times.
@NullMarked
package dev.kvorum.embed.months;

import org.jspecify.annotations.NullMarked;
