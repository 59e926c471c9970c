package dev.kvorum.client;

import java.lang.System.Logger.Level;

/// The callbacks of a [Subscription]. They are called one at a time. An exception from a callback is logged, and the
/// watch continues.
@FunctionalInterface
public interface WatchListener {
  /// Receives each revision once, in order.
  void onChanges(Changes changes);

  /// The watch has lost its server, and resumes by itself. This call comes before any change from the next server.
  default void onDisconnected() {}

  /// The server has been silent for some seconds, although it was asked for a sign of progress. Changes may be late.
  /// This call is repeated about once a second, and comes before the late changes.
  default void onSilence() {}

  /// The watch has ended, and not by [Subscription#close]. This is the last call. The default logs a warning.
  ///
  /// @param reason a [CompactedException] if changes were missed
  default void onError(RequestException reason) {
    ClientLog.writeNow(Level.WARNING, "a watch has ended", reason);
  }
}
