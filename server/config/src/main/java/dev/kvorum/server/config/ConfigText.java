package dev.kvorum.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The text of a configuration file, whichever editor saved it: UTF-8, UTF-16 or UTF-32, with or without a mark.
final class ConfigText {
  /// Far above any real configuration. It guards against a wrong file or an endless device.
  static final int BYTES_MAX = 1024 * 1024;

  private static final char MARK = '\uFEFF';

  private ConfigText() {}

  /// @throws ValueException when the file cannot be read, is too large, or holds letters of another encoding
  static String read(Path file) throws ValueException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw new ValueException("open " + file + ": no such file or directory");
    } catch (AccessDeniedException e) {
      throw new ValueException("open " + file + ": permission denied");
    } catch (IOException e) {
      String why = Files.isDirectory(file) ? "is a directory" : e.getMessage();
      throw new ValueException("read " + file + ": " + why);
    }
    if (bytes.length > BYTES_MAX) {
      throw new ValueException("read " + file + ": larger than the " + BYTES_MAX + " bytes a configuration may have");
    }
    return decode(bytes);
  }

  static String decode(byte[] bytes) throws ValueException {
    Charset charset = charsetOf(bytes);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CoderResult result =
        charset
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT)
            .decode(in, out, true);
    String text = out.flip().toString();
    if (result.isError()) {
      throw new ValueException(
          "error converting YAML to JSON: yaml: line %d: the byte 0x%02x is not %s"
              .formatted(lineAt(text, text.length()), bytes[in.position()], charset.name()),
          "save the file as UTF-8");
    }
    return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
  }

  /// The line, from 1, that the character at `index` is in.
  static int lineAt(String text, int index) {
    int line = 1;
    for (int i = 0; i < index; i++) {
      char c = text.charAt(i);
      if (c == '\n' || (c == '\r' && (i + 1 == text.length() || text.charAt(i + 1) != '\n'))) {
        line++;
      }
    }
    return line;
  }

  /// Goes by the zeros that a first letter of ASCII, or a mark, has in the wider encodings (YAML 1.2 §5.2).
  private static Charset charsetOf(byte[] bytes) {
    int first = at(bytes, 0) << 8 | at(bytes, 1);
    int second = at(bytes, 2) << 8 | at(bytes, 3);
    if (bytes.length >= 4 && first == 0 && (second == 0xfeff || (second > 0 && second < 0x100))) {
      return Charset.forName("UTF-32BE");
    }
    if (bytes.length >= 4 && second == 0 && (first == 0xfffe || (first & 0xff) == 0)) {
      return Charset.forName("UTF-32LE");
    }
    if (first == 0xfeff || (bytes.length >= 2 && first > 0 && first < 0x100)) {
      return StandardCharsets.UTF_16BE;
    }
    if (first == 0xfffe || (bytes.length >= 2 && first > 0 && (first & 0xff) == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }

  private static int at(byte[] bytes, int index) {
    return index < bytes.length ? bytes[index] & 0xff : 0;
  }
}
