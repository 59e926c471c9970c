package dev.kvorum.state.auth;

/// For whom something is done.
///
/// @param user empty for nobody
/// @param authRevision of the users and roles by which the user was recognized; 0 for nobody
public record Identity(String user, long authRevision) {
  public static final Identity NOBODY = new Identity("", 0);

  public boolean isNobody() {
    return authRevision == 0;
  }
}
