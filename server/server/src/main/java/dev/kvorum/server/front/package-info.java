/// The client port: the choice of protocol, and gRPC on top of [dev.kvorum.server.http2].
///
/// [Front] takes a connection. `ProtocolSelector` chooses between HTTP/1.1 and HTTP/2 by its first bytes. On HTTP/2,
/// the content type of each request chooses between plain HTTP and gRPC. `GrpcRequests` checks the headers of a gRPC
/// request and starts a [GrpcCall].
@NullMarked
package dev.kvorum.server.front;

import org.jspecify.annotations.NullMarked;
