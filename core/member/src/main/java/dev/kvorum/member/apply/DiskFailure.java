package dev.kvorum.member.apply;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import java.io.IOException;

/// A disk operation of a loop has failed, so durability is no longer certain. It stops the loop and the member.
public final class DiskFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DiskFailure(String doing, IOException cause) {
    super(doing + ": " + cause.getMessage(), cause);
  }

  /// The error for a request whose read failed. The member keeps running.
  public static EtcdException refusal(IOException cause) {
    return EtcdException.of(GrpcCode.DATA_LOSS, String.valueOf(cause.getMessage()));
  }
}
