package dev.kvorum.interop.twin;

/// How clients reach one member of the cluster. [Proxy] runs what lies between them.
enum Route {
  DIRECT,
  /// The next three speak HTTP/2 on both sides.
  HAPROXY,
  GO_PROXY,
  NGINX,
  /// The `grpc-proxy` of the twin's own server.
  GRPC_PROXY,
  /// HAProxy with health checks. While the member is not ready, new streams go to another member.
  BALANCER;

  /// Such a proxy allows about 100 streams on a connection.
  boolean isReverseProxy() {
    return this != DIRECT && this != GRPC_PROXY;
  }
}
