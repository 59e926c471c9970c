package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.rpc.CallException;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Classifies a failed call by whether the request may have taken effect.
enum Verdict {
  /// Not done, and it would be refused again.
  REFUSED,
  /// Not done; the next moment, or the next member, may do it.
  NOT_NOW,
  /// It may have been done, and asking again may help.
  LOST,
  /// It may have been done, and asking again would end likewise.
  BROKEN;

  /// Refusals that come before anything is proposed, and pass.
  private static final Set<EtcdError> PASSING =
      EnumSet.of(
          EtcdError.NO_LEADER, EtcdError.TOO_MANY_REQUESTS, EtcdError.AUTH_OLD_REVISION, EtcdError.NOT_CAPABLE);

  /// Refusals with a code that by itself leaves open what was done. `NO_SPACE` is not one of them: a write that
  /// exceeds the quota only when it is applied is stored, and still gets that error.
  private static final Set<EtcdError> DEFINITE =
      EnumSet.of(EtcdError.CORRUPT, EtcdError.UNHEALTHY, EtcdError.MEMBER_NOT_ENOUGH_STARTED);

  /// @param requestBytes the size of what was sent
  static Verdict of(CallException failure, int requestBytes) {
    if (!failure.reached()) {
      return failure.code() == GrpcCode.UNAVAILABLE || failure.code() == GrpcCode.DEADLINE_EXCEEDED
          ? NOT_NOW : REFUSED;
    }
    EtcdError error = EtcdError.typedByMessage(failure.text());
    if (error != null && PASSING.contains(error) || failure.text().equals(EtcdError.PROPOSAL_DROPPED.message())) {
      return NOT_NOW;
    }
    if (error != null && DEFINITE.contains(error) || isTooLarge(failure, requestBytes)) {
      return REFUSED;
    }
    return switch (code(failure)) {
      case INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, PERMISSION_DENIED, FAILED_PRECONDITION, OUT_OF_RANGE,
          UNIMPLEMENTED, UNAUTHENTICATED -> REFUSED;
      case UNAVAILABLE, DEADLINE_EXCEEDED -> LOST;
      default -> BROKEN;
    };
  }

  /// etcd's `grpc-proxy` passes on the text of an error, but with the code `UNKNOWN`.
  private static GrpcCode code(CallException failure) {
    EtcdError error = failure.code() == GrpcCode.UNKNOWN ? EtcdError.typedByMessage(failure.text()) : null;
    return error == null ? failure.code() : error.code();
  }

  /// Whether the server refused the request as too large. The same text with another size means that this client
  /// refused the response, and then the request was done.
  private static boolean isTooLarge(CallException failure, int requestBytes) {
    return failure.code() == GrpcCode.RESOURCE_EXHAUSTED && failure.text().contains("(" + requestBytes + " vs. ");
  }

  /// The failure of a call whose response is malformed.
  static CallException unreadable(WireFormatException why) {
    return new CallException(GrpcCode.INTERNAL, "an answer cannot be read: " + why.getMessage(), true, why);
  }

  /// The failure for the user.
  ///
  /// @param isRead whether nothing was to be changed
  static RequestException exception(CallException failure, boolean isRead, boolean mayBeDone) {
    Throwable cause = failure.reached() && failure.code() != GrpcCode.DEADLINE_EXCEEDED ? null : failure.getCause();
    // a timeout gets its cause appended, such as a failed connection; a refusal already states its reason
    String text =
        cause == null || cause instanceof CallException ? failure.text() : failure.text() + ": " + cause.getMessage();
    return isRead || !mayBeDone
        ? new NotDoneException(code(failure), text, failure)
        : new UnknownOutcomeException(code(failure), text, failure);
  }

  @Nullable
  static CallException callException(Throwable thrown) {
    Throwable cause = thrown;
    while (cause != null && !(cause instanceof CallException)) {
      cause = cause.getCause();
    }
    return (CallException) cause;
  }
}
