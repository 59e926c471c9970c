package dev.kvorum.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Writes chunks of an [HttpStream] to its socket from any thread, which saves waking the connection's loop.
///
/// The socket does not block. What it does not take at once is left to the connection's loop, which writes that rest
/// before anything else. The caller must hold one lock for these methods and for all writes to the stream.
public final class DirectOutput {
  private final WritableByteChannel socket;
  private final @Nullable TlsRecords tls;
  private final Executor loop;
  private final BooleanSupplier loopHasWrittenAll;
  private final Consumer<ByteBuf> writeOnLoop;
  private final Runnable cutOnLoop;
  /// Used again for each chunk, because the one before has left by then.
  private final ByteBuf framed = Unpooled.buffer();
  private volatile @Nullable ByteBuffer rest;

  /// @param loopHasWrittenAll whether the stream is open and the socket has taken all that the loop wrote; any thread
  /// @param writeOnLoop writes and flushes bytes that have their framing and encryption already
  /// @param cutOnLoop closes the connection
  DirectOutput(
      WritableByteChannel socket, @Nullable TlsRecords tls, Executor loop, BooleanSupplier loopHasWrittenAll,
      Consumer<ByteBuf> writeOnLoop, Runnable cutOnLoop) {
    this.socket = socket;
    this.tls = tls;
    this.cutOnLoop = cutOnLoop;
    this.loop = loop;
    this.loopHasWrittenAll = loopHasWrittenAll;
    this.writeOnLoop = writeOnLoop;
  }

  /// Whether no earlier bytes wait for the socket.
  public boolean isReady() {
    return rest == null && loopHasWrittenAll.getAsBoolean();
  }

  /// Writes one chunk. Only directly after [#isReady] has returned true.
  ///
  /// @param data not empty, because an empty chunk ends the stream. This method releases it
  public void write(ByteBuf data) {
    ByteBuffer chunk = Chunk.of(data, bytes -> framed.clear().ensureWritable(bytes)).nioBuffer();
    try {
      ByteBuffer bytes = tls == null ? chunk : tls.encrypt(chunk);
      if (!writeWhole(bytes)) {
        rest = bytes;
        loop.execute(this::writeRest);
      }
    } catch (SSLException closed) {
      rest = ByteBuffer.allocate(0); // never ready again, because the stream lacks this chunk
      loop.execute(cutOnLoop);
    }
  }

  private boolean writeWhole(ByteBuffer chunk) {
    try {
      socket.write(chunk);
      return !chunk.hasRemaining();
    } catch (IOException broken) {
      return false; // the loop meets the same error, and closes the connection
    }
  }

  /// On the connection's loop, before each of its own writes. `rest` is cleared last, so [#isReady] stays false
  /// throughout.
  void writeRest() {
    ByteBuffer bytes = rest;
    if (bytes != null && bytes.hasRemaining()) {
      ByteBuf unwritten = Unpooled.wrappedBuffer(bytes.slice());
      bytes.position(bytes.limit()); // the flush may call this method again
      writeOnLoop.accept(unwritten);
      rest = null;
    }
  }
}
