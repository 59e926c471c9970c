package dev.kvorum.ctl;

import dev.kvorum.api.PeerUrlSyntax;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;

/// Validates a peer URL before it is sent. etcd accepts any text, and its members later crash on a malformed URL.
final class PeerUrl {
  private PeerUrl() {}

  /// @throws ToolException with status 1 when `text` is not a usable peer URL
  static void check(String text) throws ToolException {
    String url = text.strip();
    int schemeEnd = url.indexOf("://");
    String scheme = schemeEnd < 0 ? "" : url.substring(0, schemeEnd);
    switch (scheme) {
      case "unix", "unixs" -> {}
      case "http", "https" -> checkPlace(url, url.substring(schemeEnd + 3));
      default -> throw refused("URL scheme must be http, https, unix, or unixs: " + url);
    }
    if (!PeerUrlSyntax.isValid(text)) {
      throw refused("URL is invalid: " + url);
    }
  }

  private static void checkPlace(String url, String place) throws ToolException {
    int slash = place.indexOf('/');
    String address = slash < 0 ? place : place.substring(0, slash);
    int colon = address.lastIndexOf(':');
    boolean isOneHost = address.startsWith("[") ? colon > address.indexOf(']') : colon == address.indexOf(':');
    if (colon < 0 || !isOneHost) {
      throw refused("URL address does not have the form \"host:port\": " + url);
    }
    if (slash >= 0) {
      throw refused("URL must not contain a path: " + url);
    }
  }

  private static ToolException refused(String why) {
    return new ToolException(ExitStatus.ERROR, why);
  }
}
