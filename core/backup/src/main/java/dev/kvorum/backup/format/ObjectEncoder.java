package dev.kvorum.backup.format;

import dev.kvorum.env.Digests;
import dev.kvorum.env.store.ObjectStore;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/// Turns content into the bytes of an object: it appends the SHA-256, compresses with gzip, and may encrypt.
final class ObjectEncoder extends OutputStream {
  static final byte[] GZIP_HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 0xff};
  static final int GZIP_TRAILER_BYTES = 8;
  static final int DIGEST_BYTES = 32;

  private static final int BUFFER_BYTES = 128 << 10;

  /// Deflate is slowest where it gains nothing, as on encrypted values. After a sample that does not shrink by a
  /// third, the next bytes are only stored.
  private static final int SAMPLE_BYTES = 32 << 10;

  private static final int STORED_BYTES = 1 << 20;

  private final OutputStream out;
  private final @Nullable Encryption encryption;
  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
  private final MessageDigest digest = Digests.sha256();
  private final CRC32 crc = new CRC32();
  private final ByteBuffer chunk = ByteBuffer.allocate(Encryption.CHUNK_BYTES);

  private boolean isStoring;
  private int bytesUntilDecision = SAMPLE_BYTES;
  private long outputAtDecision;

  private ObjectEncoder(OutputStream out, @Nullable Encryption encryption) {
    this.out = out;
    this.encryption = encryption;
  }

  static void encode(
      ObjectName name, ObjectStore.Content content, BackupKeys keys, RandomGenerator random, OutputStream target)
      throws IOException {
    OutputStream out = new BufferedOutputStream(target, BUFFER_BYTES);
    ObjectEncoder encoder =
        new ObjectEncoder(out, keys.isEmpty() ? null : Encryption.writeHeader(out, keys, name, random));
    try {
      encoder.emit(GZIP_HEADER);
      content.writeTo(encoder);
      encoder.finish();
      out.flush();
    } finally {
      encoder.deflater.end();
    }
  }

  static byte[] gzipTrailer(CRC32 crc, long length) {
    ByteBuffer trailer = ByteBuffer.allocate(GZIP_TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return trailer.putInt((int) crc.getValue()).putInt((int) length).array();
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    digest.update(bytes, offset, length);
    crc.update(bytes, offset, length);
    int done = 0;
    while (done < length) {
      int count = Math.min(length - done, bytesUntilDecision);
      deflater.setInput(bytes, offset + done, count);
      deflate(Deflater.NO_FLUSH);
      done += count;
      bytesUntilDecision -= count;
      if (bytesUntilDecision == 0) {
        chooseLevel();
      }
    }
  }

  private void chooseLevel() throws IOException {
    deflate(Deflater.SYNC_FLUSH);
    isStoring = !isStoring && deflater.getBytesWritten() - outputAtDecision > SAMPLE_BYTES * 2L / 3;
    outputAtDecision = deflater.getBytesWritten();
    bytesUntilDecision = isStoring ? STORED_BYTES : SAMPLE_BYTES;
    deflater.setLevel(isStoring ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED);
    deflate(Deflater.NO_FLUSH); // input that is set before this call would still get the old level
  }

  private void deflate(int flush) throws IOException {
    do {
      deflater.deflate(chunk, flush);
    } while (emitIfFull() || !deflater.needsInput());
  }

  private void finish() throws IOException {
    write(digest.digest());
    deflater.finish();
    while (!deflater.finished()) {
      deflate(Deflater.NO_FLUSH);
    }
    emit(gzipTrailer(crc, deflater.getBytesRead()));
    emitChunk();
  }

  private void emit(byte[] bytes) throws IOException {
    for (byte each : bytes) {
      chunk.put(each);
      emitIfFull();
    }
  }

  private boolean emitIfFull() throws IOException {
    if (chunk.hasRemaining()) {
      return false;
    }
    emitChunk();
    return true;
  }

  private void emitChunk() throws IOException {
    if (encryption == null) {
      out.write(chunk.array(), 0, chunk.position());
    } else {
      out.write(encryption.encryptNext(chunk.array(), chunk.position()));
    }
    chunk.clear();
  }
}
