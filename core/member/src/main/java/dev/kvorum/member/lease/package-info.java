/// The meaning of the Lease RPCs, and the leases' clock: start at [LeaseService].
@NullMarked
package dev.kvorum.member.lease;

import org.jspecify.annotations.NullMarked;
