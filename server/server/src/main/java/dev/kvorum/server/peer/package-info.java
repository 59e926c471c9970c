/// How members reach each other over HTTP: raft's messages, databases, and questions.
///
/// Start at [PeerClient] for the asking side, and at `HttpLinks` for raft's.
@NullMarked
package dev.kvorum.server.peer;

import org.jspecify.annotations.NullMarked;
