package dev.kvorum.client.rpc;

import java.util.function.Supplier;

/// How a client authenticates, other than by its certificate.
public sealed interface Credentials {
  /// The client logs in, and again when its token has run out.
  record Password(String user, String password) implements Credentials {
    /// Without the password.
    @Override
    public String toString() {
      return "Password[" + user + "]";
    }
  }

  /// Like [Password], but each login asks `source`, which may block.
  ///
  /// @param isPolled whether calls also make the client ask `source`, and log in again if the result has changed
  record Supplied(Supplier<Password> source, boolean isPolled) implements Credentials {
    public Supplied(Supplier<Password> source) {
      this(source, false);
    }
  }

  /// A token that was obtained elsewhere. It is sent unchanged.
  record Token(String token) implements Credentials {
    /// Without the token.
    @Override
    public String toString() {
      return "Token";
    }
  }
}
