package dev.kvorum.bench.grpc;

import dev.kvorum.rig.Node;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Where clients connect to on this machine, and what they need there.
///
/// @param tls null for cleartext
/// @param token the auth token of the calls; empty for none
public record Endpoint(int port, @Nullable SSLContext tls, String token) {
  public static Endpoint plain(int port) {
    return new Endpoint(port, null, "");
  }

  public static Endpoint of(Node member) {
    return new Endpoint(member.clientPort().port(), member.clientTls(), member.token());
  }
}
