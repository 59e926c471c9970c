package dev.kvorum.utl;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.bolt.SnapshotReader;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.Terminal;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Digests;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.store.FileStreams;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BackendSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/// A saved database: its pages, and behind them the SHA-256 of all their bytes. One that was copied out of a data
/// directory has no checksum.
///
/// @param path of the file
/// @param isTrusted whether to skip the checksum
record SnapshotFile(Path path, boolean isTrusted) {
  private static final int CHECKSUM_BYTES = 32;

  /// Pages are a multiple of it, whatever their size.
  private static final int SECTOR_BYTES = 512;

  private static final int CHUNK_BYTES = 1 << 20;

  /// Takes the pages in chunks, in their order.
  @FunctionalInterface
  private interface PageSink {
    void take(ByteBuffer chunk, long offset) throws IOException;
  }

  /// Writes the pages to `target`, which must not exist.
  ///
  /// @param terminal told how far it has come
  /// @throws IOException also when the checksum is missing or wrong
  void copyTo(Disk disk, Path target, Terminal terminal) throws IOException {
    try (DiskFile source = open(disk)) {
      if (!hasChecksum(size(source)) && !isTrusted) {
        throw missingChecksum();
      }
      try (DiskFile copy = disk.open(target, Disk.OpenMode.CREATE_NEW)) {
        read(source, copy::write, "copied ", terminal);
        copy.sync();
      }
    }
  }

  /// Compares the checksum with the pages, if the file has a checksum and is not trusted.
  ///
  /// @throws IOException when they differ
  void verifyChecksum(Disk disk, Terminal terminal) throws IOException {
    try (DiskFile source = open(disk)) {
      if (hasChecksum(source.size()) && !isTrusted) {
        read(source, (chunk, offset) -> {}, "verified ", terminal);
      }
    }
  }

  /// Writes the database `db` to this file, which must not exist, as `etcdctl snapshot save` would.
  void saveFrom(Disk disk, Path db) throws IOException {
    try (Backend backend = Backend.open(disk, db, BoltOptions.reading());
        BackendSnapshot pages = backend.openSnapshot();
        DiskFile target = disk.open(path, Disk.OpenMode.CREATE_NEW)) {
      MessageDigest digest = Digests.sha256();
      OutputStream out = FileStreams.writing(target);
      for (ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES); pages.read(chunk) >= 0; chunk.clear()) {
        digest.update(chunk.array(), 0, chunk.position());
        out.write(chunk.array(), 0, chunk.position());
      }
      out.write(digest.digest());
      target.sync();
    }
  }

  /// Refuses a saved snapshot that has lost its checksum, or a part of it. A member's own database has no checksum.
  /// That database passes under its own name. A copy under another name passes with a warning.
  ///
  /// @param tx reads this file
  void requireComplete(Disk disk, ReadTx tx) throws IOException {
    try (DiskFile source = open(disk)) {
      long size = source.size();
      if (isTrusted || hasChecksum(size)) {
        return;
      }
      if (size % SECTOR_BYTES != 0) {
        throw missingChecksum();
      }
      if (hasMemberFileName()) {
        return;
      }
      if (size == tx.sizeBytes() && hasSnapshotMetaPages(source, tx)) {
        throw missingChecksum();
      }
      LoggerFactory.getLogger(SnapshotFile.class)
          .atWarn()
          .addKeyValue("path", path.toString())
          .log("file has no checksum; restoring it needs --skip-hash-check");
    }
  }

  private boolean hasMemberFileName() {
    return path.endsWith("db") || String.valueOf(path.getFileName()).matches("[0-9a-f]{16}\\.snap\\.db");
  }

  /// A snapshot has the same state in both meta pages. A member's database has its previous commit in one of them.
  private static boolean hasSnapshotMetaPages(DiskFile source, ReadTx tx) throws IOException {
    int length = (int) Math.min(CHUNK_BYTES, tx.sizeBytes());
    ByteBuffer found = ByteBuffer.allocate(length);
    source.readFully(found, 0);
    ByteBuffer saved = ByteBuffer.allocate(length);
    SnapshotReader snapshot = tx.snapshot();
    while (saved.hasRemaining()) {
      snapshot.read(saved);
    }
    return found.flip().equals(saved.flip());
  }

  private static boolean hasChecksum(long size) {
    return size % SECTOR_BYTES == CHECKSUM_BYTES;
  }

  private static IOException missingChecksum() {
    return new IOException("snapshot missing hash but --skip-hash-check=false");
  }

  private DiskFile open(Disk disk) throws IOException {
    try {
      return disk.open(path, Disk.OpenMode.READ);
    } catch (IOException e) {
      throw new IOException("open " + path + ": " + FailureReason.of(e));
    }
  }

  private long size(DiskFile source) throws IOException {
    try {
      source.read(ByteBuffer.allocate(1), 0); // of a directory only this tells what it is
    } catch (IOException e) {
      throw new IOException("read " + path + ": " + FailureReason.of(e));
    }
    long size = source.size();
    if (size < CHECKSUM_BYTES) {
      throw new IOException("seek " + path + ": invalid argument");
    }
    return size;
  }

  /// Passes the pages to `sink`, then compares the checksum unless the file is trusted.
  ///
  /// @param verb begins the progress line
  private void read(DiskFile source, PageSink sink, String verb, Terminal terminal) throws IOException {
    long size = source.size();
    long end = hasChecksum(size) ? size - CHECKSUM_BYTES : size;
    MessageDigest digest = Digests.sha256();
    AtomicLong done = new AtomicLong();
    try (Progress _ = Progress.show(terminal, () -> verb + ByteSize.text(done.get()) + " of " + ByteSize.text(end))) {
      ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
      for (long at = 0; at < end; at += chunk.limit()) {
        chunk.clear().limit((int) Math.min(CHUNK_BYTES, end - at));
        source.readFully(chunk, at);
        sink.take(chunk.flip(), at);
        if (!isTrusted) {
          digest.update(chunk.rewind());
        }
        done.set(at + chunk.limit());
      }
    }
    if (!isTrusted) {
      requireChecksum(source, end, digest.digest());
    }
  }

  private static void requireChecksum(DiskFile source, long at, byte[] found) throws IOException {
    byte[] expected = new byte[CHECKSUM_BYTES];
    source.readFully(ByteBuffer.wrap(expected), at);
    if (!Arrays.equals(expected, found)) {
      throw new IOException("expected sha256 " + numbers(expected) + ", got " + numbers(found));
    }
  }

  /// As Go prints bytes.
  private static String numbers(byte[] bytes) {
    StringBuilder text = new StringBuilder("[");
    for (byte b : bytes) {
      text.append(text.length() > 1 ? " " : "").append(b & 0xff);
    }
    return text.append(']').toString();
  }
}
