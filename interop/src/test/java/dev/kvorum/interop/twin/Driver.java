package dev.kvorum.interop.twin;

/// Calls one client library as its README does. A driver keeps one client for each list of endpoints, and runs all
/// commands concurrently.
///
/// | Command | `ok` when | Afterwards |
/// |---|---|---|
/// | `put KEY BYTES`, `get KEY` | it is answered | |
/// | `watch PREFIX` | the watch exists | `event REVISION` for each event |
/// | `lease KEY TTL` | the key has a new lease | keeps the lease alive |
/// | `lock NAME TTL` | it holds the lock, whose key contains the name | keeps the lock |
///
/// The reply `ended` says that a command has failed for good. The reply `error` is anything else that the application
/// did not ask for. The first word of their text is the class of the error, such as its status code.
interface Driver extends AutoCloseable {
  /// Gets the replies to one command, on any thread.
  interface Replies {
    void accept(String outcome, String text);
  }

  /// Does not wait.
  ///
  /// @param endpoints URLs, separated by commas
  void send(String endpoints, String command, Replies replies);

  @Override
  void close();
}
