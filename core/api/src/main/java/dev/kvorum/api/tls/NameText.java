package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// Decodes the strings in a distinguished name as Go does. A common name is the name of a user, so no two malformed
/// strings may give the same text.
final class NameText {
  private static final int NUMERIC_STRING = 0x12;
  private static final int PRINTABLE_STRING = 0x13;
  private static final int T61_STRING = 0x14;
  private static final int IA5_STRING = 0x16;

  private static final Pattern NUMERIC = Pattern.compile("[0-9 ]*");

  /// The standard lacks `*` and `&`.
  private static final Pattern PRINTABLE = Pattern.compile("[A-Za-z0-9 '()+,./:=?*&-]*");

  private static final Pattern ASCII = Pattern.compile("\\p{ASCII}*");

  /// Without surrogates and noncharacters.
  private static final Pattern BMP = Pattern.compile("[\\x00-\\x{d7ff}\\x{e000}-\\x{fdcf}\\x{fdf0}-\\x{fffd}]*");

  private NameText() {}

  /// @throws IOException if `value` is not a string, or has characters that its type lacks
  static String of(Der value) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(value.content());
    return switch (value.tag()) {
      case T61_STRING -> value.latin1();
      case NUMERIC_STRING -> checked(value.latin1(), NUMERIC);
      case PRINTABLE_STRING -> checked(value.latin1(), PRINTABLE);
      case IA5_STRING -> checked(value.latin1(), ASCII);
      case Der.UTF8_STRING -> StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
      case Der.BMP_STRING ->
          checked(StandardCharsets.UTF_16BE.newDecoder().decode(bytes).toString().replaceFirst("\0\\z", ""), BMP);
      default -> throw new IOException("invalid RDNSequence: unsupported string type");
    };
  }

  private static String checked(String text, Pattern characters) throws IOException {
    CertificateSyntax.require(characters.matcher(text).matches(), "invalid RDNSequence: invalid attribute value");
    return text;
  }
}
