package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One RPC, as a transport offers it to a [CallHandler]. Messages are encoded protobuf, without gRPC's framing.
///
/// Only [#loop], [#account], [#acceptsByteChunks] and [#isReady] may be called outside the call's loop. The transport
/// does not call the [CallListener] from within [CallHandler#start], and never reports `onClosed` from within a method
/// of this interface.
public interface Call extends RequestHeaders {
  /// `package.Service/Method`, without a leading slash.
  String method();

  /// The client's address in Go's notation (`host:port`), for logs and traces.
  String remoteAddress();

  /// The common name of the client's verified certificate, or null.
  @Nullable String certificateName();

  /// The URIs among the alternative names of that certificate.
  default List<String> certificateUris() {
    return List.of();
  }

  CallLoop loop();

  /// The transport opens the account, charges requests to it while they arrive, and closes it before `onClosed`.
  CallAccount account();

  /// Lets the transport deliver `count` more requests. Until then, flow control holds the client back.
  void request(int count);

  /// Tells the client that the call has been accepted. The first message does this implicitly.
  void sendHeaders();

  void send(Encoded message);

  /// Starts a message of `size` bytes that is too large to buffer. Its content follows through [#sendChunk].
  void startMessage(int size);

  /// Sends the next part of the started message. A chunk consists of whole top-level fields, unless
  /// [#acceptsByteChunks] is true.
  void sendChunk(Encoded chunk);

  /// Whether a message may be cut into chunks at any byte.
  boolean acceptsByteChunks();

  /// Whether there is room for another message or chunk. If not, [CallListener#onReady] follows when there is.
  boolean isReady();

  /// Asks the transport to be ready only while nothing waits for the client, so that it holds at most one chunk.
  /// A small chunk that must wait is copied, so that it keeps no larger array in memory.
  default void keepQueueShort() {}

  /// Ends the call with a status, after everything that was sent. A started message must be complete.
  void close(GrpcCode code, String text);

  /// Like [#close], for a call that is safe to repeat. If nothing has been sent, a transport that can tell this to the
  /// client's gRPC library does so in place of the status.
  default void closeForRepeat(GrpcCode code, String text) {
    close(code, text);
  }

  /// Ends the call in the middle of a message, and discards unsent data. The client sees a failure.
  void abort(GrpcCode code, String text);

  /// Asks the client to use a new connection for its next calls, if the transport can. Running calls go on.
  default void drainConnection() {}

  /// Closes the client's whole connection at once.
  void closeConnection();
}
