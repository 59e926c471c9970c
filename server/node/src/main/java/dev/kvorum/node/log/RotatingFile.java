package dev.kvorum.node.log;

import dev.kvorum.env.DescriptorPaths;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A log file that is rotated when it is full: `etcd.log` becomes `etcd-2026-01-31T09-15-04.123.log`, and old ones are
/// removed by number and age, or gzipped, as `lumberjack` does it for etcd.
///
/// Written by one thread at a time, a line at a time. A line stays in one file. If the rotation fails, writing
/// continues in the full file. Old files are tidied on another thread, because no line could be written meanwhile.
public final class RotatingFile implements WritableByteChannel {
  private static final Logger LOG = LoggerFactory.getLogger(RotatingFile.class);
  private static final long MEGABYTE = 1024 * 1024;
  private static final int MEGABYTES_DEFAULT = 100;

  private final Path path;
  private final long maxBytes;
  private final RotatedFiles rotated;
  private final Executor background;
  private final LogFile file;
  private boolean hasFailed;

  /// Opens the file at `path`, going on where it ends.
  public RotatingFile(Path path, Rotation rotation, Clock clock) throws IOException {
    this(path, rotation, clock, newBackground());
  }

  RotatingFile(Path path, Rotation rotation, Clock clock, Executor background) throws IOException {
    this.path = path.toAbsolutePath();
    long megabytes = rotation.maxMegabytes() == 0 ? MEGABYTES_DEFAULT : rotation.maxMegabytes();
    // To put `/dev/stdout` aside would rename that link, for all processes.
    this.maxBytes = DescriptorPaths.matches(this.path) ? Long.MAX_VALUE : megabytes * MEGABYTE;
    this.rotated = new RotatedFiles(this.path, rotation, clock);
    this.background = background;
    this.file = new LogFile(this.path, RotatedFiles.PRIVATE);
    if (rotation.compress() && maxBytes != Long.MAX_VALUE) {
      background.execute(rotated::tidy); // a stop or a crash may have interrupted a compression
    }
  }

  /// One task runs and one waits, which does the work of all later ones. The thread exists only while it has work.
  private static Executor newBackground() {
    ThreadFactory threads = Thread.ofPlatform().name("log-compressor").daemon().factory();
    return new ThreadPoolExecutor(
        0, 1, 1, TimeUnit.MILLISECONDS, new ArrayBlockingQueue<>(1), threads, new ThreadPoolExecutor.DiscardPolicy());
  }

  @Override
  public int write(ByteBuffer line) throws IOException {
    if (line.position() == 0) {
      long size = file.size();
      if (size > 0 && size + line.remaining() > maxBytes) {
        rotate();
      }
    }
    return file.write(line);
  }

  @Override
  public boolean isOpen() {
    return file.isOpen();
  }

  @Override
  public void close() throws IOException {
    rotated.stop();
    file.close();
  }

  private void rotate() {
    Path backup = rotated.nextPath();
    try {
      Files.move(path, backup, StandardCopyOption.ATOMIC_MOVE);
      file.close();
      file.size(); // opens the next
      RotatedFiles.copyRights(backup, path);
      background.execute(rotated::tidy);
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        LOG.atWarn().addKeyValue("path", path).addKeyValue("error", e.toString()).log("failed to rotate the log file");
      }
      hasFailed = true;
    }
  }
}
