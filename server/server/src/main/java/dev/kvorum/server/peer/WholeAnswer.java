package dev.kvorum.server.peer;

import dev.kvorum.server.http.HttpStream;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Gathers an answer up to a limit.
final class WholeAnswer implements AnswerReader {
  private final int bytesMax;
  private final CompletableFuture<PeerAnswer> answer;
  private final Consumer<HttpStream> onConnected;
  private final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
  private HttpHeaders headers = new DefaultHttpHeaders();
  private int status;

  /// @param onConnected begins to write the request's body
  WholeAnswer(int bytesMax, CompletableFuture<PeerAnswer> answer, Consumer<HttpStream> onConnected) {
    this.bytesMax = bytesMax;
    this.answer = answer;
    this.onConnected = onConnected;
  }

  @Override
  public void connected(HttpStream request) {
    onConnected.accept(request);
  }

  @Override
  public void head(int code, HttpHeaders fields) {
    status = code;
    headers = fields;
  }

  @Override
  public void piece(ByteBuf piece, Runnable next) {
    try {
      if (piece.readableBytes() > bytesMax - body.size()) {
        answer.completeExceptionally(new IOException("the answer is longer than " + bytesMax + " bytes"));
        return;
      }
      piece.readBytes(body, piece.readableBytes());
    } catch (IOException e) {
      answer.completeExceptionally(e); // writing to memory cannot fail
    } finally {
      piece.release();
    }
    next.run();
  }

  @Override
  public void ended() {
    answer.complete(new PeerAnswer(status, headers, body.toByteArray()));
  }

  @Override
  public void broken(IOException why) {
    answer.completeExceptionally(why);
  }
}
