package dev.kvorum.server.peer;

import dev.kvorum.server.http.HttpStream;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;

/// Keeps what is written, and takes as much as the test likes.
final class GatheredStream implements HttpStream {
  final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  boolean writable = true;
  boolean ended;
  int flushes;
  Runnable whenWritable = () -> {};

  @Override
  public void write(ByteBuf piece) {
    byte[] copy = new byte[piece.readableBytes()];
    piece.readBytes(copy).release();
    bytes.writeBytes(copy);
  }

  @Override
  public void flush() {
    flushes++;
  }

  @Override
  public boolean isWritable() {
    return writable;
  }

  @Override
  public void whenWritable(Runnable then) {
    whenWritable = then;
  }

  @Override
  public void end() {
    ended = true;
  }

  @Override
  public void cut() {
    ended = true;
  }
}
