package dev.kvorum.env;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.text.ParseException;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Byte counts for people. They are written in steps of 1000: `20 kB`, `2.1 GB`.
public final class ByteSize {
  private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};

  private ByteSize() {}

  /// Reads a size such as `65536`, `512Mi`, `2GB` or `1.5 g`. As in `KVORUM_MEMORY`, each unit is a power of 1024.
  ///
  /// @throws ParseException with the cause, which does not repeat the text
  public static long parse(String typed) throws ParseException {
    String text = TypedText.trim(typed).toLowerCase(Locale.ROOT);
    Matcher size = Pattern.compile("(\\d{1,30})(\\.\\d{1,30})? *(?:([kmgt])i?)?(?:b|bytes?)?").matcher(text);
    if (!size.matches()) {
      throw new ParseException("it is not a number of bytes, with or without a unit k, M, G or T", 0);
    }
    int power = size.group(3) == null ? 0 : "kmgt".indexOf(size.group(3)) + 1;
    if (power == 0 && size.group(2) != null) {
      throw new ParseException("a number of bytes has no fraction", 0);
    }
    BigDecimal number = new BigDecimal(size.group(1) + Objects.toString(size.group(2), ""));
    BigInteger bytes = number.multiply(BigDecimal.valueOf(1L << (10 * power))).toBigInteger();
    if (bytes.bitLength() >= Long.SIZE) {
      throw new ParseException("it is too large", 0);
    }
    return bytes.longValue();
  }

  /// One decimal below ten of a unit, none above; a half goes to the even neighbour.
  public static String text(long bytes) {
    if (bytes < 10) {
      return bytes + " B";
    }
    int unit = (int) Math.floor(Math.log(bytes) / Math.log(1000));
    long tenths = (long) Math.floor(bytes / Math.pow(1000, unit) * 10 + 0.5);
    return (tenths < 100 ? tenths / 10 + "." + tenths % 10 : (long) Math.rint(tenths / 10.0)) + " " + UNITS[unit];
  }
}
