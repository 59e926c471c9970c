package dev.kvorum.client.rpc;

/// By what a client shows who it is, beside its certificate.
public sealed interface Credentials {
  /// The client logs in, and again when its token has run out.
  record Password(String user, String password) implements Credentials {
    /// Without the password.
    @Override
    public String toString() {
      return "Password[" + user + "]";
    }
  }

  /// A token that somebody else has got, sent as it is.
  record Token(String token) implements Credentials {
    /// Without the token.
    @Override
    public String toString() {
      return "Token";
    }
  }
}
