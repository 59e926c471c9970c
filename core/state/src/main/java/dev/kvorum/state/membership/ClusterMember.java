package dev.kvorum.state.membership;

import dev.kvorum.env.GoQuote;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One member as all others know it.
///
/// @param id never 0; unsigned
/// @param peerUrls where the others reach it; null only inside a promotion's context, which names no URLs
/// @param name empty until the member has started and published itself
/// @param clientUrls empty until then
public record ClusterMember(
    long id, @Nullable List<String> peerUrls, boolean isLearner, String name, List<String> clientUrls) {
  public ClusterMember {
    peerUrls = peerUrls == null ? null : List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /// A voter that has not started.
  public static ClusterMember voter(long id, List<String> peerUrls) {
    return new ClusterMember(id, peerUrls, false, "", List.of());
  }

  public static ClusterMember learner(long id, List<String> peerUrls) {
    return new ClusterMember(id, peerUrls, true, "", List.of());
  }

  /// The peer URLs; empty when there are none.
  public List<String> peerUrlsOrNone() {
    return peerUrls == null ? List.of() : peerUrls;
  }

  public boolean isStarted() {
    return !name.isEmpty();
  }

  /// The name and the ID, for messages.
  public String describe() {
    String hex = MemberIds.toHex(id);
    return isStarted() ? "member " + GoQuote.of(name) + " (" + hex + ")" : "member " + hex;
  }

  public ClusterMember promoted() {
    return new ClusterMember(id, peerUrls, false, name, clientUrls);
  }

  public ClusterMember withPeerUrls(@Nullable List<String> urls) {
    return new ClusterMember(id, urls, isLearner, name, clientUrls);
  }

  public ClusterMember withAttributes(String newName, List<String> newClientUrls) {
    return new ClusterMember(id, peerUrls, isLearner, newName, newClientUrls);
  }
}
