package dev.kvorum.client.rpc;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// An open call that takes and gives any number of messages. One thread may send while another reads.
public interface CallStream extends AutoCloseable {
  /// Waits while the server takes no more. Without a connection, up to 64 KiB are queued without waiting.
  ///
  /// @throws CallException if the call has ended
  void send(byte[] message) throws CallException;

  /// Tells the server that nothing more comes.
  void finish();

  /// Waits for the next message. @return it, or null when the server has ended the call with OK
  ///
  /// @throws CallException when the call has ended otherwise
  byte @Nullable [] next() throws CallException, InterruptedException;

  /// The same for at most `patience`. @throws CallException also, with DEADLINE_EXCEEDED, when nothing came; the call
  /// goes on
  byte @Nullable [] next(Duration patience) throws CallException, InterruptedException;

  /// Like [#close], for a call that the server has left unanswered. The next calls avoid that server.
  default void abandon() {
    close();
  }

  /// Cancels the call unless it has ended.
  @Override
  void close();
}
