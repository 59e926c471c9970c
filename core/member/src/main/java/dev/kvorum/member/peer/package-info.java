/// The traffic between members: [PeerLinks] sends, and [PeerService] receives.
///
/// Neither interface mentions sockets or HTTP, so the simulator can connect real members with a simulated network.
@NullMarked
package dev.kvorum.member.peer;

import org.jspecify.annotations.NullMarked;
