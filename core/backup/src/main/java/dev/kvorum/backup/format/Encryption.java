package dev.kvorum.backup.format;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// AES-256-GCM for one object, in chunks that cannot be reordered or dropped unnoticed. The object's key is derived
/// from a random salt and the object's name.
final class Encryption {
  /// Of every chunk except the last, which is shorter and may be empty.
  static final int CHUNK_BYTES = 16 << 10;

  static final int TAG_BYTES = 16;
  static final byte[] MAGIC = "KVORUME1".getBytes(StandardCharsets.US_ASCII);

  private static final int KEY_ID_BYTES = 8;
  private static final int SALT_BYTES = 32;
  private static final int NONCE_BYTES = 12;

  private final SecretKeySpec key;
  private final Cipher cipher;
  private long chunks;

  private Encryption(byte[] masterKey, byte[] salt, ObjectName name) {
    this.key = new SecretKeySpec(hmac(masterKey, salt, name.toString()), "AES");
    try {
      this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static Encryption writeHeader(OutputStream out, BackupKeys keys, ObjectName name, RandomGenerator random)
      throws IOException {
    byte[] masterKey = keys.all().getFirst();
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    out.write(MAGIC);
    out.write(idOf(masterKey));
    out.write(salt);
    return new Encryption(masterKey, salt, name);
  }

  /// @param in is just behind the [#MAGIC]
  static Encryption readHeader(InputStream in, BackupKeys keys, ObjectName name) throws IOException {
    byte[] keyId = in.readNBytes(KEY_ID_BYTES);
    byte[] salt = in.readNBytes(SALT_BYTES);
    if (salt.length < SALT_BYTES) {
      throw new DamagedObjectException("is cut short");
    }
    for (byte[] masterKey : keys.all()) {
      if (Arrays.equals(keyId, idOf(masterKey))) {
        return new Encryption(masterKey, salt, name);
      }
    }
    throw new WrongKeyException(
        keys.isEmpty() ? "is encrypted, and no key file is given" : "is encrypted with a key that the key file lacks");
  }

  static byte[] idOf(byte[] masterKey) {
    return Arrays.copyOf(hmac(masterKey, MAGIC, " key id"), KEY_ID_BYTES);
  }

  private static byte[] hmac(byte[] masterKey, byte[] prefix, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(masterKey, mac.getAlgorithm()));
      mac.update(prefix);
      return mac.doFinal(text.getBytes(StandardCharsets.US_ASCII));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  byte[] encryptNext(byte[] chunk, int length) throws DamagedObjectException {
    return next(Cipher.ENCRYPT_MODE, chunk, length, length < CHUNK_BYTES);
  }

  byte[] decryptNext(byte[] chunk) throws DamagedObjectException {
    if (chunk.length < TAG_BYTES) {
      throw new DamagedObjectException("is cut short");
    }
    return next(Cipher.DECRYPT_MODE, chunk, chunk.length, chunk.length < CHUNK_BYTES + TAG_BYTES);
  }

  private byte[] next(int mode, byte[] chunk, int length, boolean isLast) throws DamagedObjectException {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(chunks++).putInt(isLast ? 1 : 0).array();
    try {
      cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
      return cipher.doFinal(chunk, 0, length);
    } catch (AEADBadTagException e) {
      throw new DamagedObjectException("fails its authentication: it was changed, cut or renamed");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
