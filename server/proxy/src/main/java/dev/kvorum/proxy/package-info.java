/// The proxies: `etcd gateway` forwards connections ([dev.kvorum.proxy.TcpGateway]), and `etcd grpc-proxy` forwards
/// calls ([dev.kvorum.proxy.GrpcProxy]).
@NullMarked
package dev.kvorum.proxy;

import org.jspecify.annotations.NullMarked;
