package dev.kvorum.member.apply;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import java.io.IOException;

/// The disk failed under a loop: what must be durable may not be. It ends the loop, and with it the member.
public final class DiskFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DiskFailure(String doing, IOException cause) {
    super(doing + ": " + cause.getMessage(), cause);
  }

  /// What a caller hears for whom something could not be read. The member goes on.
  public static EtcdException refusal(IOException cause) {
    return EtcdException.of(GrpcCode.DATA_LOSS, String.valueOf(cause.getMessage()));
  }
}
