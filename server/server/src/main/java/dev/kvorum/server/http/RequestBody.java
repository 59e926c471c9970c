package dev.kvorum.server.http;

import dev.kvorum.server.http.HttpExchange.BodyReader;
import dev.kvorum.server.net.LingeringClose;
import dev.kvorum.server.net.Patience;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A request's body on its way to its reader: the connection is asked for a piece when there is room for it.
final class RequestBody {
  private final Runnable ask;
  private final Patience silence;
  private @Nullable BodyReader reader;
  private boolean whole;
  private boolean over;
  private long passedOverBytes;

  /// @param ask has the connection bring the next piece
  /// @param silence begins whenever it is asked
  RequestBody(Runnable ask, Patience silence) {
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
      if (reader == null || !reader.isPatient()) {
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

  /// Has the rest brought for nobody. @return false when there is too much of it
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
