package dev.kvorum.grpc;

import java.net.URI;
import java.nio.charset.StandardCharsets;

/// The service that a channel's target names.
record ServiceTarget(String service) {
  private static final String AUTHORITY_PUNCTUATION = "-._~!$&'()*+,;=:";

  /// Takes the path without its first slash, as Go's `naming/resolver` does.
  static ServiceTarget parse(URI target) {
    if (target.getRawAuthority() != null) {
      throw invalid(target, "has a host, but the provider's client selects the etcd cluster");
    }
    if (target.getRawSchemeSpecificPart().contains("?") || target.getRawFragment() != null) {
      throw invalid(target, "has a query or a fragment");
    }
    String service = target.isOpaque() ? target.getRawSchemeSpecificPart() : target.getPath().replaceFirst("^/", "");
    if (service.isEmpty()) {
      throw invalid(target, "has no service name");
    }
    if (service.endsWith("/")) {
      throw invalid(target, "ends with a slash");
    }
    return new ServiceTarget(service);
  }

  private static IllegalArgumentException invalid(URI target, String problem) {
    return new IllegalArgumentException(
        "the target " + target + " " + problem + "; expected " + target.getScheme() + ":///SERVICE");
  }

  /// The percent-encoded service name. TLS verifies this name, so no part of it may come from the data in etcd.
  String authority() {
    StringBuilder authority = new StringBuilder();
    for (byte octet : service.getBytes(StandardCharsets.UTF_8)) {
      if (octet > 0 && (Character.isLetterOrDigit(octet) || AUTHORITY_PUNCTUATION.indexOf(octet) >= 0)) {
        authority.append((char) octet);
      } else {
        authority.append(String.format("%%%02X", octet));
      }
    }
    return authority.toString();
  }
}
