package dev.kvorum.cli;

/// How etcd's tools tell scripts what went wrong.
public final class ExitStatus {
  public static final int ERROR = 1;
  public static final int BAD_CONNECTION = 2;
  /// What was read from stdin makes no sense.
  public static final int INVALID_INPUT = 3;
  /// A flag's value, or a format of output, that there is not.
  public static final int BAD_FEATURE = 4;
  public static final int INTERRUPTED = 5;
  public static final int IO = 6;
  public static final int BAD_ARGUMENTS = 128;
  /// What a shell sees of a process that wrote to a pipe nobody reads.
  static final int BROKEN_PIPE = 128 + 13;

  private ExitStatus() {}
}
