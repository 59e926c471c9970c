package dev.kvorum.api.doctor;

import java.util.regex.Pattern;

/// One command of a remedy. `etcdctl` completes it with the user's own endpoints and flags.
///
/// @param memberId the member that the command must reach, or 0 if any voter will do
/// @param endpoint an advertised URL that fits; empty if the command is not one of `etcdctl`
/// @param words already quoted for the shell, without the word `etcdctl`
public record Step(long memberId, String endpoint, String words) {
  /// In place of a member ID: the command needs all URLs in `endpoint`.
  public static final long AS_LISTED = -1;

  private static final Pattern FOR_ANY_USER = Pattern.compile("endpoint status|member list|alarm list|du( |$)");

  static Step shell(String line) {
    return new Step(0, "", line);
  }

  boolean needsRoot() {
    return !endpoint.isEmpty() && !FOR_ANY_USER.matcher(words).lookingAt();
  }

  public String line() {
    return line(endpoint, "");
  }

  /// The line sets the variable, because `etcdctl` refuses `--endpoints` if the user has exported that variable.
  ///
  /// @param flags quoted, each followed by a space
  public String line(String endpoints, String flags) {
    return endpoint.isEmpty() ? words : "ETCDCTL_ENDPOINTS=" + quote(endpoints) + " etcdctl " + flags + words;
  }

  /// `word` as one word of a POSIX shell.
  public static String quote(String word) {
    return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
