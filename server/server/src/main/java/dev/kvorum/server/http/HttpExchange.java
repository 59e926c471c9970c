package dev.kvorum.server.http;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// One request and its answer, both in pieces if need be: a peer's stream never ends, and a database has gigabytes.
///
/// All methods but [#answer] are called on the connection's loop (`query().home()`), and so are all that hear of it.
public interface HttpExchange {
  HttpQuery query();

  SocketAddress remote();

  /// Whether it came over TLS.
  boolean isSecure();

  /// The common name in the certificate that its client has shown; null when there is none, or such names sign nobody
  /// in.
  @Nullable String certificateName();

  /// Begins to hand over the request's body. At most once; without it the body is passed over.
  void read(BodyReader reader);

  /// Takes a body as fast as it can, and no faster.
  interface BodyReader {
    /// @param piece the reader's to release
    /// @param next to be run once there is room for another piece
    void piece(ByteBuf piece, Runnable next);

    void ended();

    /// No more will come: the connection is lost, or nothing came for too long.
    void broken(IOException why);

    /// Whether the client may be silent for as long as it likes: what it says next may depend on what it hears.
    default boolean isPatient() {
      return false;
    }

    /// What it holds of a request whose rest the client has not sent yet.
    default long unfinishedBytes() {
      return 0;
    }
  }

  /// Adds a header to the answer, whatever that will be.
  void answerWith(String name, String value);

  /// Answers whole. From any thread.
  void answer(HttpAnswer answer);

  /// Sends status and headers of `head` at once, and the rest piece by piece.
  HttpStream begin(HttpAnswer head);

  /// Runs `then` when the connection is gone before the answer is whole; at once if it is already.
  void whenClosed(Runnable then);

  /// Runs `then` when nothing needs to be held for it any more: its answer has left, or the connection is gone.
  void whenOver(Runnable then);
}
