package dev.kvorum.member.cluster;

import dev.kvorum.api.PeerUrlSyntax;
import java.util.List;

/// The addresses of a member as somebody typed them.
final class PeerUrls {
  private PeerUrls() {}

  /// Whether there is one, and none that no member can be reached at.
  static boolean areValid(List<String> urls) {
    return !urls.isEmpty() && urls.stream().allMatch(PeerUrlSyntax::isValid);
  }

  /// Trimmed, and in order.
  static List<String> sorted(List<String> urls) {
    return urls.stream().map(String::strip).sorted().toList();
  }
}
