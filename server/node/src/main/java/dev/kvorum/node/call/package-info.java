/// The call: one RPC, independent of the transport that carries it.
///
/// A transport (gRPC, the JSON gateway, or a caller in the same process) implements [dev.kvorum.node.call.Call] and
/// passes it to a [dev.kvorum.node.call.CallHandler]. It then reports the client's actions to the returned
/// [dev.kvorum.node.call.CallListener].
@NullMarked
package dev.kvorum.node.call;

import org.jspecify.annotations.NullMarked;
