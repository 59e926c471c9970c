package dev.kvorum.client;

import java.util.List;

/// One member of the cluster.
///
/// @param name empty until it has started for the first time
/// @param clientUrls where it listens for clients; none until it has started
/// @param isLearner whether it has no vote yet
public record Member(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /// The member's ID in hexadecimal, as etcd prints it.
  public String hexId() {
    return Long.toHexString(id);
  }
}
