/// The current and removed members, and the cluster version. Start at [Membership]. A [MembershipChange] changes it
/// through the log.
@NullMarked
package dev.kvorum.state.membership;

import org.jspecify.annotations.NullMarked;
