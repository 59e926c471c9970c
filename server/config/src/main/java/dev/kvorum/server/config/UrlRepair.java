package dev.kvorum.server.config;

import java.util.ArrayList;
import java.util.List;

/// Guesses which URL an almost right one was meant to be.
final class UrlRepair {
  private UrlRepair() {}

  /// A list, whatever stands between its parts; empty when one of them is beyond repair.
  static String list(String text) {
    if (text.endsWith(",")) {
      // the rest of the list was another word
      return "";
    }
    List<String> repaired = new ArrayList<>();
    for (String part : text.split("[,;\\s]+")) {
      String url = part.isEmpty() ? "" : one(Allowed.unquoted(part));
      if (url.isEmpty() && !part.isEmpty()) {
        return "";
      }
      repaired.add(url);
    }
    repaired.removeIf(String::isEmpty);
    return String.join(",", repaired);
  }

  private static String one(String text) {
    int scheme = text.indexOf("://");
    String rest = scheme < 0 ? text.replaceFirst("^https?:/?", "") : text.substring(scheme + 3);
    String host = rest.replaceFirst("[/?#].*$", "");
    if (host.chars().filter(c -> c == ':').count() > 1 && !host.startsWith("[")) {
      // in an IPv6 address without brackets, the last part may or may not be a port
      host = "[" + host.replaceFirst(":([0-9]+)$", "]:$1");
    }
    String url = (scheme < 0 ? "http" : text.substring(0, scheme)) + "://" + host;
    try {
      return GoUrl.parse(url).host().isEmpty() ? "" : url;
    } catch (ValueException e) {
      return "";
    }
  }
}
