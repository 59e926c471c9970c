package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import org.jspecify.annotations.Nullable;

/// A failed request. Its two subclasses give the outcome: [NotDoneException] and [UnknownOutcomeException].
public abstract sealed class RequestException extends RuntimeException
    permits NotDoneException, UnknownOutcomeException {
  private static final long serialVersionUID = 1L;

  private final GrpcCode code;
  private final String text;

  RequestException(GrpcCode code, String text, @Nullable Throwable cause) {
    super(text, cause);
    this.code = code;
    this.text = text;
  }

  public GrpcCode code() {
    return code;
  }

  /// The error text, from the server or from the client itself.
  public String text() {
    return text;
  }

  /// The etcd error that matches [#text]; null if the text is not that of a known etcd error.
  public @Nullable EtcdError error() {
    return EtcdError.typedByMessage(text);
  }

  /// Whether the cluster could not be reached, or has not answered in time. Otherwise it has refused the request, or
  /// the client has ended it.
  public boolean isUnavailable() {
    return code() == GrpcCode.UNAVAILABLE || code() == GrpcCode.DEADLINE_EXCEEDED;
  }
}
