package dev.kvorum.member.access;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Reply;

/// Hashes passwords with bcrypt. It is slow by design, so a few other threads do the work. A request is refused when
/// the queue is full. Any thread.
public interface Passwords {
  /// bcrypt ignores further bytes.
  int BYTES_MAX = 72;

  /// How many threads hash passwords: half of the processors, so that logins leave time for other requests.
  static int threads(int processors) {
    return Math.max(1, processors / 2);
  }

  /// @param reply hears the bcrypt string, as it is stored
  void hash(String password, Reply<Bytes> reply);

  /// @param reply gets whether `password` matches `hash`
  void check(String password, Bytes hash, Reply<Boolean> reply);
}
