package dev.kvorum.server.cluster;

import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.Consumer;

/// Reads the small body of a peer request, and refuses a large one.
final class SmallBody implements HttpExchange.BodyReader {
  private static final int BYTES_MAX = 64 << 10;

  private final HttpExchange exchange;
  private final Consumer<byte[]> then;
  private final ByteArrayOutputStream gathered = new ByteArrayOutputStream();
  private boolean refused;

  private SmallBody(HttpExchange exchange, Consumer<byte[]> then) {
    this.exchange = exchange;
    this.then = then;
  }

  /// Runs `then` with the whole body, unless the question is answered with a refusal before.
  static void read(HttpExchange exchange, Consumer<byte[]> then) {
    exchange.read(new SmallBody(exchange, then));
  }

  @Override
  public void piece(ByteBuf piece, Runnable next) {
    byte[] bytes = new byte[piece.readableBytes()];
    piece.readBytes(bytes).release();
    if (gathered.size() + bytes.length > BYTES_MAX) {
      refuse(413, "request body too large");
      return; // stop reading, because the body might never end
    }
    gathered.writeBytes(bytes);
    next.run();
  }

  @Override
  public void ended() {
    if (!refused) {
      then.accept(gathered.toByteArray());
    }
  }

  @Override
  public void broken(IOException why) {
    refuse(400, "error reading body");
  }

  private void refuse(int status, String text) {
    if (!refused) {
      refused = true;
      exchange.answer(HttpAnswer.error(status, text));
    }
  }
}
