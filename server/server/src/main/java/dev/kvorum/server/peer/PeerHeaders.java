package dev.kvorum.server.peer;

import dev.kvorum.state.schema.Version;
import io.netty.handler.codec.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/// The headers by which members introduce themselves, and what is asked of them.
public final class PeerHeaders {
  static final String FROM = "X-Server-From";
  static final String VERSION = "X-Server-Version";
  static final String MIN_CLUSTER_VERSION = "X-Min-Cluster-Version";
  static final String CLUSTER_ID = "X-Etcd-Cluster-Id";
  public static final String URLS = "X-Peerurls";
  static final String TO = "X-Raft-To";

  /// Members before 2.1 do not say theirs.
  private static final String SILENT_VERSION = "2.0.0";

  static final String INCOMPATIBLE_VERSION = "incompatible version";
  static final String CLUSTER_ID_MISMATCH = "cluster ID mismatch";

  private PeerHeaders() {}

  /// Why nothing is to be taken from who sent `headers`, in etcd's words; null when all is well.
  ///
  /// A member of a higher version is welcome: it knows how to speak to this one, or would not try.
  static @Nullable String refusal(HttpHeaders headers, String clusterId) {
    Version minCluster = version(headers, MIN_CLUSTER_VERSION);
    if (isTooOld(headers) || minCluster == null || Version.SERVER.majorMinor().isBelow(minCluster.majorMinor())) {
      return INCOMPATIBLE_VERSION;
    }
    return clusterId.equals(headers.get(CLUSTER_ID)) ? null : CLUSTER_ID_MISMATCH;
  }

  /// Whether nothing is to be taken from who sent `headers`, in a request or in an answer, for its version.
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
