package dev.kvorum.server.net;

import dev.kvorum.api.Encoded;
import dev.kvorum.node.call.CallAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Bytes that wait for a client to read them. They refer to the sender's arrays, until they are moved to the
/// [SpillFile]. Owned by the loop of their connection.
public final class WaitingOutput {
  private final int size;
  private int sentBytes;

  /// Both are null once the file has the bytes.
  private @Nullable Encoded bytes;
  private @Nullable InputStream unsent;
  /// Set from the start of the write.
  private SpillFile.@Nullable Entry entry;

  public WaitingOutput(Encoded bytes) {
    this.size = bytes.size();
    this.bytes = bytes;
    this.unsent = bytes.stream();
  }

  public int unsentBytes() {
    return size - sentBytes;
  }

  /// Whether it is in memory, and longer than what the fixed charge of a call covers.
  public boolean isWorthSpilling() {
    return bytes != null && size > CallAccount.KEPT_BYTES;
  }

  public boolean isSpilled() {
    return bytes == null;
  }

  /// Begins to move the bytes to the file. Until `whenSpilled`, they can still be taken from memory. They stay there if
  /// the file has no room.
  public void spill(Channel channel, Runnable whenSpilled) {
    if (entry != null || bytes == null) {
      return;
    }
    SpillFile.Entry opened = ClientMemory.spill(channel);
    if (opened.tryAppend(bytes, succeeded -> written(succeeded, whenSpilled))) {
      entry = opened;
    }
  }

  private void written(boolean succeeded, Runnable whenSpilled) {
    if (!succeeded) {
      close();
    } else if (entry != null) {
      bytes = null;
      unsent = null;
      whenSpilled.run();
    }
  }

  /// Sends the next `count` bytes from memory, by copying them to `target`.
  public void moveTo(byte[] target, int offset, int count) {
    try {
      Objects.requireNonNull(unsent).readNBytes(target, offset, count);
    } catch (IOException e) {
      throw new UncheckedIOException("the bytes are in memory", e);
    }
    markSent(count);
  }

  /// Sends the next `count` bytes from memory, without a copy. Use either this or [#moveTo].
  public ByteBuf take(int count) {
    ByteBuf part = Unpooled.wrappedBuffer(Objects.requireNonNull(bytes).slice(sentBytes, count).buffers());
    markSent(count);
    return part;
  }

  /// Reads the next `count` bytes from the file. They remain unsent until [#markSent].
  ///
  /// @param then gets null if the read has failed
  public void read(int count, Consumer<byte @Nullable []> then) {
    Objects.requireNonNull(entry).read(sentBytes, count, then);
  }

  public void markSent(int count) {
    sentBytes += count;
    if (sentBytes == size) {
      close();
    }
  }

  /// Frees the room in the file.
  public void close() {
    if (entry != null) {
      entry.close();
      entry = null;
    }
  }
}
