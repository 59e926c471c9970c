package dev.kvorum.env;

/// A process that this process has started.
public interface ChildProcess {
  int pid();

  /// Waits for the end of the process. An interrupt does not end the wait. Call it once.
  ///
  /// @return the exit status, or 128 + N if signal N killed the process
  int waitFor();
}
