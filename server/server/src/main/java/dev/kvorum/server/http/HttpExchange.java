package dev.kvorum.server.http;

import dev.kvorum.node.call.CallAccount;
import dev.kvorum.server.net.SpilledRequest;
import dev.kvorum.server.tls.ClientCertificate;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.SocketAddress;

/// One request and its response. Both can be streamed, for peer streams and database transfers.
///
/// All methods except [#answer], and all callbacks, run on the connection's loop (`query().home()`).
public interface HttpExchange {
  HttpQuery query();

  SocketAddress remote();

  /// Whether it came over TLS.
  boolean isSecure();

  ClientCertificate certificate();

  /// Whether the client has shown a certificate that the port has verified.
  boolean hasCertificate();

  /// Starts to deliver the request body. Call it at most once. Otherwise the body is discarded.
  void read(BodyReader reader);

  /// Keeps a body in the temporary file. Only on a port for clients.
  ///
  /// @param refuse see [SpilledRequest#SpilledRequest]
  SpilledRequest spillBody(Runnable refuse);

  /// Says that the response is charged to `account`. Under pressure, its unsent part may then be spilled.
  void chargedTo(CallAccount account);

  /// Receives a body, with back-pressure.
  interface BodyReader {
    /// @param piece must be released by the reader
    /// @param next to be run once there is room for another piece
    void piece(ByteBuf piece, Runnable next);

    void ended();

    /// No more will come: the connection is lost, or nothing came for too long.
    void broken(IOException why);

    /// Whether the client may be silent without a timeout, because its next request may depend on a response.
    default boolean isPatient() {
      return false;
    }

    /// What it holds of a request whose rest the client has not sent yet.
    default long unfinishedBytes() {
      return 0;
    }
  }

  /// Runs `then`, unless the client had given up when its request was read. For a request without a body.
  default void unlessAbandoned(Runnable then) {
    then.run();
  }

  /// Adds a header to the answer, whatever that will be.
  void answerWith(String name, String value);

  /// Answers whole. From any thread.
  void answer(HttpAnswer answer);

  /// Sends status and headers of `head` at once, and the rest piece by piece.
  HttpStream begin(HttpAnswer head);

  /// Runs `then` when the connection is gone before the answer is whole; at once if it is already.
  void whenClosed(Runnable then);

  /// Runs `then` when the response has been sent or the connection is closed, so that the request's memory can be
  /// released.
  void whenOver(Runnable then);
}
