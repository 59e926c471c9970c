package dev.kvorum.ctl;

import dev.kvorum.api.PeerUrlSyntax;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;

/// Where members reach each other. etcd takes any text for it, and its members fail by a wrong one when it is too late;
/// so it is looked at before it is sent.
final class PeerUrl {
  private PeerUrl() {}

  /// @throws ToolException with status 1 when nobody could connect to `text`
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
