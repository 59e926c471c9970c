package dev.kvorum.backup.format;

import dev.kvorum.env.FailureReason;
import dev.kvorum.env.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/// The keys of a key file. The first one encrypts, and each one decrypts.
public final class BackupKeys {
  /// For a backup without encryption.
  public static final BackupKeys NONE = new BackupKeys(List.of());

  private static final int KEY_BYTES = 32;
  private static final int FILE_BYTES_MAX = 64 << 10;
  private static final String ADVICE = "; `openssl rand -base64 32` prints a key";

  private final List<byte[]> keys;

  private BackupKeys(List<byte[]> keys) {
    this.keys = keys;
  }

  /// Opens a key file, which may be a pipe and so cannot be read at positions.
  @FunctionalInterface
  public interface Opener {
    InputStream open(Path file) throws IOException;
  }

  /// Each line is a key in base64 or hexadecimal, a comment after `#`, or empty. No message shows a line.
  public static BackupKeys read(Path file, Opener opener) throws IOException {
    try (InputStream in = opener.open(file)) {
      byte[] text = in.readNBytes(FILE_BYTES_MAX);
      if (in.read() >= 0) {
        throw new IOException("it is larger than 64 KiB");
      }
      boolean isUtf16 = text.length >= 2 && text[0] == (byte) 0xff && text[1] == (byte) 0xfe; // of PowerShell
      return parse(new String(text, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new IOException("cannot use the backup key file " + file + ": " + FailureReason.of(e), e);
    }
  }

  public static BackupKeys parse(String text) throws IOException {
    List<byte[]> keys = new ArrayList<>();
    List<String> lines = text.replace("\uFEFF", "").lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = TypedText.trim(lines.get(i).replaceFirst("#.*", ""));
      if (line.matches("(0x)?\\p{XDigit}{64}")) {
        keys.add(HexFormat.of().parseHex(line, line.length() - 2 * KEY_BYTES, line.length()));
      } else if (line.matches("[A-Za-z0-9+/]{43}=?")) {
        keys.add(Base64.getDecoder().decode(line));
      } else if (line.matches("[\\w-]{43}=?")) {
        keys.add(Base64.getUrlDecoder().decode(line));
      } else if (!line.isEmpty()) {
        throw new IOException(
            "line " + (i + 1) + " is not " + KEY_BYTES + " bytes in base64 or hexadecimal" + causeOf(line) + ADVICE);
      }
    }
    if (keys.isEmpty()) {
      throw new IOException("it holds no key" + ADVICE);
    }
    return new BackupKeys(keys);
  }

  private static String causeOf(String line) {
    if (line.matches("\\p{XDigit}+")) {
      return ": it has " + line.length() + " hexadecimal digits, not 64";
    }
    if (line.matches("[\\w+/-]+=*")) {
      return ": as base64, it has " + line.replace("=", "").length() * 3 / 4 + " bytes";
    }
    return line.matches("\\p{Print}*") ? "" : ": it is not text";
  }

  public boolean isEmpty() {
    return keys.isEmpty();
  }

  /// The IDs that the headers of objects have, which are no secret. Without keys, the only ID is 0.
  public List<Long> ids() {
    return isEmpty() ? List.of(0L) : keys.stream().map(key -> ByteBuffer.wrap(Encryption.idOf(key)).getLong()).toList();
  }

  List<byte[]> all() {
    return keys;
  }
}
