/// In front of a cluster: `etcd gateway` leads connections to whatever member is there
/// ([dev.kvorum.proxy.TcpGateway]), `etcd grpc-proxy` each call ([dev.kvorum.proxy.GrpcProxy]).
@NullMarked
package dev.kvorum.proxy;

import org.jspecify.annotations.NullMarked;
