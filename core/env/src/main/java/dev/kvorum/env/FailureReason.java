package dev.kvorum.env;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;

/// Why the operating system refused something, in the words that operators search for.
public final class FailureReason {
  private FailureReason() {}

  /// Why a file or directory could not be used, such as `permission denied`.
  public static String of(IOException failure) {
    return switch (failure) {
      case NoSuchFileException ignored -> "no such file or directory";
      case AccessDeniedException ignored -> "permission denied";
      case FileAlreadyExistsException ignored -> "not a directory";
      case NotDirectoryException ignored -> "not a directory";
      case FileSystemException e when e.getReason() != null -> lowerFirst(e.getReason());
      default -> lowerFirst(String.valueOf(failure.getMessage()));
    };
  }

  /// The cause and the file of a failure. For some failures, the JDK's message is only the file name.
  public static String sentence(IOException failure) {
    return failure instanceof FileSystemException e && e.getFile() != null
        ? e.getFile() + ": " + of(e)
        : String.valueOf(failure.getMessage());
  }

  /// Go begins no message with a capital.
  public static String lowerFirst(String text) {
    return text.isEmpty() ? text : text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1);
  }
}
