package dev.kvorum.member.request;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A request in flight: its client, its lifetime and its trace. Every part of the member that it passes gets it.
///
/// @param token the auth token given in metadata, null when none
/// @param certificateName the common name of the verified client certificate, null when there is none
/// @param certificateUris the URIs among that certificate's names
/// @param remote the peer's address, for log lines
/// @param home where work for this caller continues after a wait: its connection's loop; must not block
/// @param lifetime ends when the client has gone or its deadline has passed, and has the memory charge
/// @param login the authenticated user; [Login#NOBODY] before authentication, or while it is disabled
public record Caller(
    @Nullable String token,
    @Nullable String certificateName,
    List<String> certificateUris,
    String remote,
    Executor home,
    Lifetime lifetime,
    Login login,
    RequestTrace trace) {
  public static final Caller LOCAL = new Caller(null, null, "local", Runnable::run);

  /// A caller whose requests are not charged to the memory budget.
  public Caller(@Nullable String token, @Nullable String certificateName, String remote, Executor home) {
    this(token, certificateName, List.of(), remote, home, Lifetime.ENDLESS, Login.NOBODY, RequestTrace.NONE);
  }

  /// The member itself, for work that goes on at `home`.
  public static Caller member(Executor home) {
    return LOCAL.on(home).as(Login.MEMBER);
  }

  public Caller on(Executor otherHome) {
    return new Caller(token, certificateName, certificateUris, remote, otherHome, lifetime, login, trace);
  }

  public Caller with(Lifetime other) {
    return new Caller(token, certificateName, certificateUris, remote, home, other, login, trace);
  }

  public Caller as(Login known) {
    return new Caller(token, certificateName, certificateUris, remote, home, lifetime, known, trace);
  }

  /// The same caller, for a request that runs beside others of its call.
  public Caller with(RequestTrace own) {
    return new Caller(token, certificateName, certificateUris, remote, home, lifetime, login, own);
  }

  public boolean hasEnded() {
    return lifetime.hasEnded();
  }

  public ClientId client() {
    return remote.equals(LOCAL.remote) && login.equals(Login.MEMBER)
        ? ClientId.MEMBER
        : ClientId.of(login, certificateName, remote);
  }

  /// Omits the token, which must not be logged.
  @Override
  public String toString() {
    return "Caller[remote=" + remote + ", user=" + login.user() + "]";
  }
}
