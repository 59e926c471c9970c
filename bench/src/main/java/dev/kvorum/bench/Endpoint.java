package dev.kvorum.bench;

import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Where clients connect to on this machine, and what they need there.
///
/// @param tls null for cleartext
/// @param token the auth token of the calls; empty for none
record Endpoint(int port, @Nullable SSLContext tls, String token) {
  static Endpoint plain(int port) {
    return new Endpoint(port, null, "");
  }
}
