package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import org.jspecify.annotations.Nullable;

/// The outcome of a write is unknown, because the response was lost or late. The write may have been applied, or may
/// still be applied. Read the keys to find out. A retry may apply the write twice.
public final class UnknownOutcomeException extends RequestException {
  private static final long serialVersionUID = 1L;

  UnknownOutcomeException(GrpcCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }
}
