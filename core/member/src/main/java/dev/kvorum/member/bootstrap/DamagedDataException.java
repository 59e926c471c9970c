package dev.kvorum.member.bootstrap;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.wal.WalException;

/// The files of the data directory do not fit together, or are known to be wrong. No configuration can start on them.
public final class DamagedDataException extends StartupException {
  private static final long serialVersionUID = 1L;

  public DamagedDataException(String message) {
    super(message);
  }

  /// Whether a start has failed because of the content of the files, and not because of the disk or the settings.
  public static boolean isDamage(Throwable failure) {
    return switch (failure) {
      case DamagedDataException ignored -> true;
      case CorruptionException ignored -> true;
      case WalException log ->
          log.reason() != WalException.Reason.LOCKED && log.reason() != WalException.Reason.STOPPED;
      default -> failure.getCause() != null && isDamage(failure.getCause());
    };
  }
}
