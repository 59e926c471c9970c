package dev.kvorum.node.call;

import dev.kvorum.member.request.ClientId;

/// The name and type of a method.
///
/// @param fullName `package.Service/Method`
/// @param isInspection whether it is one of Kvorum's own methods, which describe the cluster
public record RpcMethod(String fullName, Type type, boolean isInspection) {
  /// How many requests and responses a call has.
  public enum Type {
    UNARY,
    SERVER_STREAM,
    BIDI_STREAM
  }

  public RpcMethod(String fullName, Type type) {
    this(fullName, type, fullName.startsWith("inspectpb."));
  }

  public String service() {
    return fullName.substring(0, fullName.indexOf('/'));
  }

  public String name() {
    return fullName.substring(fullName.indexOf('/') + 1);
  }

  public boolean hasRequestStream() {
    return type == Type.BIDI_STREAM;
  }

  public boolean hasResponseStream() {
    return type != Type.UNARY;
  }

  /// Whether leases, health checks or an operator depend on it.
  public boolean isVital() {
    return isInspection
        || isRenewal()
        || fullName.startsWith("etcdserverpb.Maintenance/")
        || fullName.startsWith("etcdserverpb.Cluster/")
        || isHealth();
  }

  /// In whose name a call holds memory. Vital calls have their own, so the client's other calls cannot delay them.
  ClientId memoryClient(ClientId client) {
    return isVital() ? new ClientId(client.name() + "\0vital", client.connection()) : client;
  }

  /// Whether a call can wait for any time without doing anything.
  boolean isLongLived() {
    return isEndless() || waitsForTurn();
  }

  /// Whether a call waits for a lock or an election. A repeated call with the same lease uses the same key.
  boolean waitsForTurn() {
    return fullName.equals("v3lockpb.Lock/Lock") || fullName.equals("v3electionpb.Election/Campaign");
  }

  boolean isRenewal() {
    return fullName.equals("etcdserverpb.Lease/LeaseKeepAlive");
  }

  boolean isWatch() {
    return fullName.equals("etcdserverpb.Watch/Watch");
  }

  boolean isHealth() {
    return fullName.startsWith(HealthService.NAME);
  }

  /// Whether a call lasts as long as its client wants, as a watch does. A snapshot, for example, ends by itself.
  public boolean isEndless() {
    return type == Type.BIDI_STREAM
        || type == Type.SERVER_STREAM && (fullName.endsWith("/Observe") || fullName.endsWith("/Watch"));
  }
}
