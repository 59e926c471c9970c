package dev.kvorum.member.access;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.call.Reply;

/// Hashes passwords with bcrypt, which is made to take long: so elsewhere than where it is asked for, a few at a time,
/// and who comes when too many wait is refused. Any thread.
public interface Passwords {
  /// @param reply hears the bcrypt string, as it is stored
  void hash(String password, Reply<Bytes> reply);

  /// @param reply hears whether `hash` was made of `password`
  void check(String password, Bytes hash, Reply<Boolean> reply);
}
