package dev.kvorum.client.rpc;

/// Follows the connections of a [Cluster]. The methods run under the cluster's lock, and must neither block nor throw.
/// It is public only for `dev.kvorum.client`, and is not meant for applications.
public interface ConnectionObserver {
  void connected(String endpoint);

  /// @param isOrderly whether the client has ended the connection, or the server by a GOAWAY frame without an error
  void disconnected(String endpoint, String reason, boolean isOrderly);

  void connectFailed(String endpoint, String reason);
}
