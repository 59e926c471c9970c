package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How a call ended that was not answered.
public final class CallException extends Exception {
  private static final long serialVersionUID = 1L;

  private final GrpcCode code;
  private final boolean reached;

  /// @param reached whether a server may have acted on the call
  public CallException(GrpcCode code, String text, boolean reached) {
    this(code, text, reached, null);
  }

  /// @param cause what kept the call from a server, if anything is known of it
  public CallException(GrpcCode code, String text, boolean reached, @Nullable Throwable cause) {
    super(text, cause);
    this.code = code;
    this.reached = reached;
  }

  public GrpcCode code() {
    return code;
  }

  /// The status text as the server sent it, or as etcd's own client would have put it.
  public String text() {
    return Objects.requireNonNull(getMessage());
  }

  /// False only when no server can have acted on the call, so that it may be made again whatever it asks.
  public boolean reached() {
    return reached;
  }
}
