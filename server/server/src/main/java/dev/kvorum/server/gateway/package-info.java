/// The API as JSON over HTTP, under `/v3/`, for whoever has no gRPC: etcd's own is made by `grpc-gateway`, and this
/// answers as that does. Start at [dev.kvorum.server.gateway.Gateway]; a request becomes an ordinary call
/// ([dev.kvorum.node.call.Call]), so what holds for calls holds here.
@NullMarked
package dev.kvorum.server.gateway;

import org.jspecify.annotations.NullMarked;
