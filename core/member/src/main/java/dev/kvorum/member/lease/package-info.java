/// The Lease RPCs and lease expiry. Start at [LeaseService].
@NullMarked
package dev.kvorum.member.lease;

import org.jspecify.annotations.NullMarked;
