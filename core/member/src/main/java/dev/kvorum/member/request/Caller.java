package dev.kvorum.member.request;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The client of a request.
///
/// @param token the auth token given in metadata, null when none
/// @param certificateName the common name of the verified client certificate, null when there is none
/// @param remote the peer's address, for log lines
/// @param home where work for this caller continues after a wait: its connection's loop; must not block
/// @param account where the memory that this request holds is booked
/// @param login the authenticated user; [Login#NOBODY] before authentication, or while it is disabled
public record Caller(
    @Nullable String token,
    @Nullable String certificateName,
    String remote,
    Executor home,
    MemoryBudget.Account account,
    Login login,
    RequestTrace trace) {
  public static final Caller LOCAL = new Caller(null, null, "local", Runnable::run);

  /// A caller that is not authenticated yet.
  public Caller(
      @Nullable String token,
      @Nullable String certificateName,
      String remote,
      Executor home,
      MemoryBudget.Account account) {
    this(token, certificateName, remote, home, account, Login.NOBODY, RequestTrace.NONE);
  }

  /// A caller whose requests are not charged to the memory budget.
  public Caller(@Nullable String token, @Nullable String certificateName, String remote, Executor home) {
    this(token, certificateName, remote, home, MemoryBudget.Account.FREE);
  }

  public Caller as(Login known) {
    return new Caller(token, certificateName, remote, home, account, known, trace);
  }

  /// The same caller, for a request that runs beside others of its call.
  public Caller with(RequestTrace own) {
    return new Caller(token, certificateName, remote, home, account, login, own);
  }

  public ClientId client() {
    return ClientId.of(login, certificateName, remote);
  }

  /// Omits the token, which must not be logged.
  @Override
  public String toString() {
    return "Caller[remote=" + remote + ", user=" + login.user() + "]";
  }
}
