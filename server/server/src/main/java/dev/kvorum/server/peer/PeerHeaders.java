package dev.kvorum.server.peer;

import dev.kvorum.state.schema.Version;
import io.netty.handler.codec.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/// The headers that identify a member to its peers, and their validation.
public final class PeerHeaders {
  static final String FROM = "X-Server-From";
  static final String VERSION = "X-Server-Version";
  static final String MIN_CLUSTER_VERSION = "X-Min-Cluster-Version";
  static final String CLUSTER_ID = "X-Etcd-Cluster-Id";
  public static final String URLS = "X-Peerurls";
  static final String TO = "X-Raft-To";

  /// Members older than 2.1 send no version.
  private static final String SILENT_VERSION = "2.0.0";

  static final String INCOMPATIBLE_VERSION = "incompatible version";
  static final String CLUSTER_ID_MISMATCH = "cluster ID mismatch";

  private PeerHeaders() {}

  /// etcd's error text for rejecting the sender of `headers`; null when the sender is accepted.
  ///
  /// A newer version is accepted, because the newer member is responsible for compatibility.
  static @Nullable String refusal(HttpHeaders headers, String clusterId) {
    Version minCluster = version(headers, MIN_CLUSTER_VERSION);
    if (isTooOld(headers) || minCluster == null || Version.SERVER.majorMinor().isBelow(minCluster.majorMinor())) {
      return INCOMPATIBLE_VERSION;
    }
    return clusterId.equals(headers.get(CLUSTER_ID)) ? null : CLUSTER_ID_MISMATCH;
  }

  /// Whether the sender of this request or response has a version that is too old.
  static boolean isTooOld(HttpHeaders headers) {
    Version remote = version(headers, VERSION);
    return remote == null || remote.majorMinor().isBelow(Version.OLDEST_PEER);
  }

  /// @return null when it cannot be read
  private static @Nullable Version version(HttpHeaders headers, String name) {
    String text = headers.get(name, "");
    return Version.parse(text.isEmpty() ? SILENT_VERSION : text);
  }
}
