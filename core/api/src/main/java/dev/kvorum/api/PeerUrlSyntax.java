package dev.kvorum.api;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// The allowed syntax of a peer URL. A URL that Go cannot parse must never enter the log, because etcd members would
/// crash on that entry at every start. The pattern is therefore an allow list of the usual forms.
public final class PeerUrlSyntax {
  private static final String USER = "([\\w.~!$&'()*+,;=:%-]*@)?";
  private static final String NAME = "[^:@%\\[\\]]*";

  /// Go wants the percent sign before a zone escaped, and no zeros before the numbers of an IPv4 address.
  private static final String IPV6 = "\\[[\\p{XDigit}:]+(:(0|[1-9]\\d*)(\\.(0|[1-9]\\d*)){3})?(%25[\\w.]+)?\\]";

  private static final String HOST = USER + "(" + NAME + "|" + IPV6 + ")";
  private static final Pattern HOST_AND_PORT = Pattern.compile(HOST + ":\\d*");
  private static final Pattern SOCKET_NAME = Pattern.compile(HOST + "(:\\d*)?");

  private PeerUrlSyntax() {}

  /// Whether there is one, and each is valid.
  public static boolean areValid(List<String> urls) {
    return !urls.isEmpty() && urls.stream().allMatch(PeerUrlSyntax::isValid);
  }

  /// @param url may have spaces around it
  public static boolean isValid(String url) {
    if (url.chars().anyMatch(c -> c >= 0x1c && c <= 0x1f)) {
      return false; // spaces to Java alone
    }
    try {
      URI uri = new URI(url.strip());
      String authority = Objects.requireNonNullElse(uri.getRawAuthority(), "");
      return switch (Objects.requireNonNullElse(uri.getScheme(), "")) {
        case "http", "https" -> HOST_AND_PORT.matcher(authority).matches() && uri.getRawPath().isEmpty();
        case "unix", "unixs" -> SOCKET_NAME.matcher(authority).matches();
        default -> false;
      };
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
