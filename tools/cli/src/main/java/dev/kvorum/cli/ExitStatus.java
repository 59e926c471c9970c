package dev.kvorum.cli;

/// The exit statuses of etcd's tools.
public final class ExitStatus {
  public static final int ERROR = 1;
  public static final int BAD_CONNECTION = 2;
  /// The input on stdin is invalid.
  public static final int INVALID_INPUT = 3;
  /// A flag's value, or a format of output, that there is not.
  public static final int BAD_FEATURE = 4;
  public static final int INTERRUPTED = 5;
  public static final int IO = 6;
  public static final int BAD_ARGUMENTS = 128;
  /// The status of a process that was killed by SIGPIPE.
  static final int BROKEN_PIPE = 128 + 13;

  private ExitStatus() {}
}
