package dev.kvorum.client;

/// Time as the client sees it; tests bring their own.
interface Timer {
  Timer REAL =
      new Timer() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public void after(long nanos, Runnable task) {
          Threads.runAfter(nanos, task);
        }

        @Override
        public void afterNonBlocking(long nanos, Runnable task) {
          Threads.runNonBlockingAfter(nanos, task);
        }
      };

  /// As [System#nanoTime].
  long nanos();

  /// Runs `task` once that much time has gone by. The task may block.
  void after(long nanos, Runnable task);

  /// Like [#after], for a task that waits neither for a server nor for the application.
  default void afterNonBlocking(long nanos, Runnable task) {
    after(nanos, task);
  }
}
