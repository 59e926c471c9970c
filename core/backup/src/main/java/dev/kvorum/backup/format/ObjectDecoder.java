package dev.kvorum.backup.format;

import dev.kvorum.env.Digests;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// Reverses [ObjectEncoder]. Unlike `GZIPInputStream`, it refuses a changed header and appended bytes.
final class ObjectDecoder {
  private static final int BUFFER_BYTES = 128 << 10;

  private final InputStream in;
  private final @Nullable Encryption encryption;
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private boolean isLastChunk;

  private ObjectDecoder(InputStream in, @Nullable Encryption encryption) {
    this.in = in;
    this.encryption = encryption;
  }

  /// What `content` has received is verified only when this method returns.
  static void decode(ObjectName name, InputStream source, BackupKeys keys, OutputStream content) throws IOException {
    InputStream in = new BufferedInputStream(source, BUFFER_BYTES);
    in.mark(Encryption.MAGIC.length);
    boolean isEncrypted = Arrays.equals(in.readNBytes(Encryption.MAGIC.length), Encryption.MAGIC);
    if (!isEncrypted) {
      in.reset();
    }
    ObjectDecoder decoder = new ObjectDecoder(in, isEncrypted ? Encryption.readHeader(in, keys, name) : null);
    decoder.expect(ObjectEncoder.GZIP_HEADER, "has a wrong header");
    if (!isEncrypted && !keys.isEmpty()) {
      throw new WrongKeyException("is not encrypted, but a key file is given");
    }
    Inflater inflater = new Inflater(true);
    try {
      decoder.inflate(inflater, content);
    } catch (DataFormatException e) {
      throw new DamagedObjectException("cannot be decompressed: " + e.getMessage());
    } finally {
      inflater.end();
    }
    if (decoder.hasInput()) {
      throw new DamagedObjectException("has bytes after its end");
    }
  }

  private void inflate(Inflater inflater, OutputStream content) throws IOException, DataFormatException {
    MessageDigest digest = Digests.sha256();
    CRC32 crc = new CRC32();
    ByteBuffer plain = ByteBuffer.allocate(BUFFER_BYTES + ObjectEncoder.DIGEST_BYTES);
    while (!inflater.finished()) {
      inflater.setInput(input());
      inflater.inflate(plain);
      if (!plain.hasRemaining() || inflater.finished()) {
        int length = Math.max(0, plain.position() - ObjectEncoder.DIGEST_BYTES); // the rest may be the SHA-256
        digest.update(plain.array(), 0, length);
        crc.update(plain.array(), 0, length);
        content.write(plain.array(), 0, length);
        plain.flip().position(length).compact();
      }
    }
    if (!plain.flip().equals(ByteBuffer.wrap(digest.digest()))) {
      throw new DamagedObjectException("has a wrong SHA-256");
    }
    crc.update(plain);
    expect(ObjectEncoder.gzipTrailer(crc, inflater.getBytesWritten()), "has a wrong gzip trailer");
  }

  private void expect(byte[] bytes, String otherwise) throws IOException {
    for (byte expected : bytes) {
      if (input().get() != expected) {
        throw new DamagedObjectException(otherwise);
      }
    }
  }

  private ByteBuffer input() throws IOException {
    if (!hasInput()) {
      throw new DamagedObjectException("is cut short");
    }
    return chunk;
  }

  private boolean hasInput() throws IOException {
    if (!chunk.hasRemaining() && !isLastChunk) {
      byte[] stored = in.readNBytes(Encryption.CHUNK_BYTES + (encryption == null ? 0 : Encryption.TAG_BYTES));
      chunk = ByteBuffer.wrap(encryption == null ? stored : encryption.decryptNext(stored));
      isLastChunk = chunk.remaining() < Encryption.CHUNK_BYTES;
    }
    return chunk.hasRemaining();
  }
}
