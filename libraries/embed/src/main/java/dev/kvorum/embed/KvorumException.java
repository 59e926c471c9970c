package dev.kvorum.embed;

import dev.kvorum.env.FailureReason;
import java.io.IOException;
import java.nio.file.FileSystemException;

/// An embedded member could not start or has stopped by itself, or a wait for it was interrupted. After an interrupt,
/// the cause is an [InterruptedException], and the thread's interrupt status is set.
public final class KvorumException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  @FunctionalInterface
  interface Operation<T> {
    T run() throws IOException, InterruptedException;
  }

  @FunctionalInterface
  interface Action {
    void run() throws IOException, InterruptedException;
  }

  KvorumException(String message, Throwable cause) {
    super(message, cause);
  }

  /// @param what completes "cannot ..."
  static <T> T call(String what, Operation<T> operation) {
    try {
      return operation.run();
    } catch (FileSystemException e) {
      throw new KvorumException("cannot " + what + ": " + e.getFile() + ": " + FailureReason.of(e), e);
    } catch (IOException e) {
      throw new KvorumException("cannot " + what + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KvorumException("interrupted while waiting to " + what, e);
    }
  }

  static void run(String what, Action action) {
    call(
        what,
        () -> {
          action.run();
          return true;
        });
  }
}
