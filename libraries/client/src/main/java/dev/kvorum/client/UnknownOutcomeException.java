package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import org.jspecify.annotations.Nullable;

/// A write may have been done, or may be done yet, and nobody could say so: the answer was lost, or did not come in
/// time. Who must know looks at the keys; who makes it again may do it twice.
public final class UnknownOutcomeException extends RequestException {
  private static final long serialVersionUID = 1L;

  UnknownOutcomeException(GrpcCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }
}
