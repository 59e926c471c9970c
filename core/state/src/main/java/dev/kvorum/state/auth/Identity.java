package dev.kvorum.state.auth;

/// The user on whose behalf a request runs.
///
/// @param user empty for an anonymous caller
/// @param authRevision the auth revision at which the user was authenticated; 0 for an anonymous caller
public record Identity(String user, long authRevision) {
  public static final Identity NOBODY = new Identity("", 0);

  public boolean isNobody() {
    return authRevision == 0;
  }
}
