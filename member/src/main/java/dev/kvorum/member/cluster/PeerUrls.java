package dev.kvorum.member.cluster;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The addresses of a member as somebody typed them. None may get into the log that Go's etcd cannot read: its members
/// would end at that entry, and again at each start.
final class PeerUrls {
  private static final String HOST = "(.*@)?(\\[[^\\]]+\\]|[^:@%\\[\\]]*)";
  private static final Pattern HOST_AND_PORT = Pattern.compile(HOST + ":[0-9]*");
  private static final Pattern SOCKET_NAME = Pattern.compile(HOST + "(:[0-9]*)?");

  private PeerUrls() {}

  /// @return `urls` trimmed and in order, or null when there is none, or one that no member can be reached at
  static @Nullable List<String> sortedOrNull(List<String> urls) {
    List<String> sorted = new ArrayList<>();
    for (String url : urls) {
      String trimmed = url.trim();
      if (!isValid(trimmed)) {
        return null;
      }
      sorted.add(trimmed);
    }
    sorted.sort(null);
    return sorted.isEmpty() ? null : sorted;
  }

  private static boolean isValid(String url) {
    try {
      URI uri = new URI(url);
      String authority = Objects.requireNonNullElse(uri.getRawAuthority(), "");
      return switch (uri.getScheme() == null ? "" : uri.getScheme()) {
        case "http", "https" -> HOST_AND_PORT.matcher(authority).matches() && uri.getRawPath().isEmpty();
        case "unix", "unixs" -> SOCKET_NAME.matcher(authority).matches();
        default -> false;
      };
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
