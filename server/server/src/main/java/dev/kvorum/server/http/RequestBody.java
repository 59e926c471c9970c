package dev.kvorum.server.http;

import dev.kvorum.server.http.HttpExchange.BodyReader;
import dev.kvorum.server.net.IdleTimeout;
import dev.kvorum.server.net.LingeringClose;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Passes a request body to its reader. It requests the next chunk only when the reader has room.
final class RequestBody {
  private final Runnable ask;
  private final IdleTimeout silence;
  private @Nullable BodyReader reader;
  private boolean whole;
  private boolean over;
  private long passedOverBytes;

  /// @param ask requests the next chunk from the connection
  /// @param silence restarted at each such request
  RequestBody(Runnable ask, IdleTimeout silence) {
    this.ask = ask;
    this.silence = silence;
  }

  /// Whether the connection has brought all of it.
  boolean isWhole() {
    return whole;
  }

  /// See [BodyReader#unfinishedBytes].
  long unfinishedBytes() {
    return reader == null || whole || over ? 0 : reader.unfinishedBytes();
  }

  /// See [BodyReader#isPatient].
  boolean isPatient() {
    return reader != null && reader.isPatient();
  }

  boolean hasReader() {
    return reader != null;
  }

  void read(BodyReader reader) {
    if (this.reader != null) {
      throw new IllegalStateException("the body has a reader");
    }
    this.reader = reader;
    next();
  }

  private void next() {
    if (!whole) {
      if (!isPatient()) {
        silence.begin();
      }
      ask.run();
    } else if (!over && reader != null) {
      over = true;
      reader.ended();
    }
  }

  /// @param content released by this
  void came(HttpContent content) {
    silence.end();
    whole = content instanceof LastHttpContent;
    if (over || reader == null) {
      passedOverBytes += content.content().readableBytes();
      content.release();
    } else if (content.content().isReadable()) {
      reader.piece(content.content(), this::next);
    } else {
      content.release();
      next();
    }
  }

  /// Discards the rest of the body. Returns false when there is too much of it.
  boolean passOver() {
    over = true;
    if (!whole && passedOverBytes <= LingeringClose.DISCARDED_BYTES_MAX) {
      silence.begin();
      ask.run();
      return true;
    }
    return whole;
  }

  /// No more will come.
  void broken(IOException why) {
    silence.end();
    if (!over && reader != null) {
      over = true;
      reader.broken(why);
    }
  }
}
