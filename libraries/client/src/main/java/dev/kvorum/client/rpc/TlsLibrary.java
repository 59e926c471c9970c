package dev.kvorum.client.rpc;

import java.security.PrivateKey;
import java.security.Provider;
import org.jspecify.annotations.Nullable;

/// An implementation of TLS 1.3 that is tried before the JDK's ([Tls#prefer]). The rules for certificates are the same
/// with both. If its handshake fails, the JDK makes a second connection, and only that result counts. Any thread.
public interface TlsLibrary {
  /// The provider of the `SSLContext` for one connection. It also verifies the certificates' signatures whose
  /// algorithms it has.
  ///
  /// @param key the client's, null for none
  /// @param serverName for the server name indication, null for none
  /// @return null to leave the connection to the JDK
  @Nullable Provider provider(@Nullable PrivateKey key, @Nullable String serverName);

  /// Called when a handshake of the library has failed, other than by a timeout.
  void handshakeFailed();

  /// Called before each handshake of the JDK.
  void prepareJdk();
}
