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
  /// Forwards TCP, as a service of Kubernetes does. While the member is not ready, new connections go to another.
  BALANCER;

  /// Such a proxy allows about 100 streams on a connection.
  boolean isReverseProxy() {
    return this == HAPROXY || this == GO_PROXY || this == NGINX;
  }

  /// Whether HTTP/1.1 reaches the JSON gateway.
  boolean carriesJson() {
    return this == DIRECT || this == BALANCER;
  }
}
