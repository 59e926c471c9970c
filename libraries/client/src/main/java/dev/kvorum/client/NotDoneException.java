package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import org.jspecify.annotations.Nullable;

/// Nothing was changed: the cluster refused the request, the request never reached it, or it was a read. A retry is
/// safe.
public non-sealed class NotDoneException extends RequestException {
  private static final long serialVersionUID = 1L;

  NotDoneException(GrpcCode code, String message) {
    this(code, message, null);
  }

  NotDoneException(GrpcCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }

  /// For an operation of several requests that has not succeeded within the client's timeout.
  public static NotDoneException timedOut(String message) {
    return new NotDoneException(GrpcCode.DEADLINE_EXCEEDED, message);
  }
}
