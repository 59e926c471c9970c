package dev.kvorum.env;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// One opening of a [FileContent]: its mode, its lock and its mappings.
final class FileHandle implements DiskFile {
  private final Path path;
  private final FileContent content;
  private final boolean writable;
  private final AtomicBoolean closed = new AtomicBoolean();

  /// One for the handle until it is closed, and one for each open mapping.
  private final AtomicInteger users = new AtomicInteger(1);

  FileHandle(Path path, FileContent content, boolean writable) {
    this.path = path;
    this.content = content;
    this.writable = writable;
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public int read(ByteBuffer dst, long position) throws IOException {
    return content().read(dst, position);
  }

  @Override
  public void write(ByteBuffer src, long position) throws IOException {
    writableContent().write(src, position);
  }

  @Override
  public long size() throws IOException {
    return content().size();
  }

  @Override
  public long writtenSize() throws IOException {
    return content().writtenSize();
  }

  @Override
  public void resize(long size) throws IOException {
    writableContent().resize(size);
  }

  /// Reserves no blocks. A full disk is reported by a later write or sync.
  @Override
  public void allocate(long size) throws IOException {
    if (size > writableContent().size()) {
      content.resize(size);
    }
  }

  @Override
  public void sync() throws IOException {
    content().sync();
  }

  @Override
  public Mapping map(long length) throws IOException {
    Mapping mapping = content().map(length, this::mappingClosed);
    users.incrementAndGet();
    return mapping;
  }

  @Override
  public boolean tryFlock(boolean exclusive) throws IOException {
    return content().tryLock(this, exclusive);
  }

  @Override
  public boolean tryRecordLock() throws IOException {
    return writableContent().tryLock(this, true);
  }

  private FileContent content() throws ClosedChannelException {
    if (closed.get()) {
      throw new ClosedChannelException();
    }
    return content;
  }

  private FileContent writableContent() throws ClosedChannelException {
    if (!writable) {
      throw new NonWritableChannelException();
    }
    return content();
  }

  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      release();
    }
  }

  private void mappingClosed() {
    try {
      release();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void release() throws IOException {
    if (users.decrementAndGet() == 0) {
      try {
        content.unlock(this);
      } finally {
        content.handleClosed();
      }
    }
  }
}
