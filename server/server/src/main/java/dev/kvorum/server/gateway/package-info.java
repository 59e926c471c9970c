/// The API as JSON over HTTP under `/v3/`, compatible with etcd's `grpc-gateway`. Start at
/// [dev.kvorum.server.gateway.Gateway]. Each request becomes an ordinary [dev.kvorum.node.call.Call].
@NullMarked
package dev.kvorum.server.gateway;

import org.jspecify.annotations.NullMarked;
