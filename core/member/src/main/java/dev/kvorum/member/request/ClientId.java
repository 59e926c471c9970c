package dev.kvorum.member.request;

import org.jspecify.annotations.Nullable;

/// The owner of a request, for fair admission. Clients have equal shares, and so have the connections of one client.
///
/// @param name the user, else the name in the certificate, else the source address without its port
/// @param connection the source address with its port
public record ClientId(String name, String connection) {
  /// The member's own requests. No client has an empty name.
  public static final ClientId MEMBER = new ClientId("", "");

  /// @param remote as in [Caller#remote]
  public static ClientId of(Login login, @Nullable String certificateName, String remote) {
    if (!login.user().isEmpty()) {
      return new ClientId(login.user(), remote);
    }
    if (certificateName != null && !certificateName.isEmpty()) {
      return new ClientId(certificateName, remote);
    }
    int port = remote.lastIndexOf(':');
    return new ClientId(port > 0 ? remote.substring(0, port) : "local", remote);
  }

  /// Each write looks its client up. In code from the compiler C1, a record's own methods are chains of method handles.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClientId id && connection.equals(id.connection) && name.equals(id.name);
  }

  @Override
  public int hashCode() {
    return 31 * name.hashCode() + connection.hashCode();
  }
}
