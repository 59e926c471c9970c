/// The peer transport over HTTP: Raft messages, databases and other requests.
///
/// Start at [PeerClient] for outgoing requests, and at `HttpLinks` for Raft.
@NullMarked
package dev.kvorum.server.peer;

import org.jspecify.annotations.NullMarked;
