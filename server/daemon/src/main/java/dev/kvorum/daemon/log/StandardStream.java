package dev.kvorum.daemon.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;

/// The output or error stream that this process was given. It stays open for others.
final class StandardStream implements WritableByteChannel {
  private final FileChannel channel;

  StandardStream(FileDescriptor descriptor) {
    this.channel = new FileOutputStream(descriptor).getChannel();
  }

  @Override
  public int write(ByteBuffer line) throws IOException {
    return channel.write(line);
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {
    // not ours
  }
}
