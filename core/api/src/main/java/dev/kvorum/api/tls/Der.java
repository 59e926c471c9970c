package dev.kvorum.api.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A value in DER, the notation of keys and certificates: a tag, the length, and content that may be values again.
///
/// Only the shortest encoding is read, and an `IOException` says that a value is malformed.
///
/// @param content without tag and length
public record Der(int tag, byte[] content) {
  public static final int BOOLEAN = 0x01;
  public static final int INTEGER = 0x02;
  public static final int BIT_STRING = 0x03;
  public static final int OCTET_STRING = 0x04;
  public static final int NULL = 0x05;
  public static final int OID = 0x06;
  public static final int UTF8_STRING = 0x0c;
  public static final int UTC_TIME = 0x17;
  public static final int GENERALIZED_TIME = 0x18;
  public static final int BMP_STRING = 0x1e;
  public static final int SEQUENCE = 0x30;
  public static final int SET = 0x31;

  public static final Der TRUE = new Der(BOOLEAN, new byte[] {-1});

  private static final int LONG = 0x80;

  /// These bits of a tag say that its number follows. Keys and certificates have no such tags.
  private static final int LONG_TAG = 0x1f;

  public static Der of(int tag, Der... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (Der part : parts) {
      content.writeBytes(part.encoded());
    }
    return new Der(tag, content.toByteArray());
  }

  public static Der sequence(Der... parts) {
    return of(SEQUENCE, parts);
  }

  public static Der text(int tag, String text) {
    return new Der(tag, text.getBytes(StandardCharsets.UTF_8));
  }

  public static Der integer(BigInteger number) {
    return new Der(INTEGER, number.toByteArray());
  }

  /// @param unused bits at the end that mean nothing
  public static Der bits(int unused, byte... bytes) {
    byte[] content = new byte[bytes.length + 1];
    content[0] = (byte) unused;
    System.arraycopy(bytes, 0, content, 1, bytes.length);
    return new Der(BIT_STRING, content);
  }

  /// @param name such as `2.5.29.17`
  public static Der oid(String name) {
    int[] arcs = Arrays.stream(name.split("\\.")).mapToInt(Integer::parseInt).toArray();
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.write(arcs[0] * 40 + arcs[1]);
    for (int i = 2; i < arcs.length; i++) {
      for (int shift = 28; shift > 0; shift -= 7) {
        if (arcs[i] >>> shift != 0) {
          content.write(arcs[i] >>> shift | LONG);
        }
      }
      content.write(arcs[i] & (LONG - 1));
    }
    return new Der(OID, content.toByteArray());
  }

  public byte[] encoded() {
    ByteArrayOutputStream out = new ByteArrayOutputStream(content.length + 6);
    out.write(tag);
    if (content.length < LONG) {
      out.write(content.length);
    } else {
      byte[] length = BigInteger.valueOf(content.length).toByteArray();
      int zeros = length[0] == 0 ? 1 : 0;
      out.write(LONG | length.length - zeros);
      out.write(length, zeros, length.length - zeros);
    }
    out.writeBytes(content);
    return out.toByteArray();
  }

  /// The one value that `bytes` are.
  public static Der parse(byte[] bytes) throws IOException {
    List<Der> values = split(bytes);
    require(values.size() == 1);
    return values.get(0);
  }

  /// The values that the content consists of.
  public List<Der> parts() throws IOException {
    return split(content);
  }

  /// One of [#parts].
  public Der part(int index) throws IOException {
    List<Der> parts = parts();
    require(index < parts.size());
    return parts.get(index);
  }

  /// This value, which must have that tag.
  Der tagged(int expected) throws IOException {
    require(tag == expected);
    return this;
  }

  /// The content as a signed integer.
  public BigInteger number() throws IOException {
    require(content.length > 0);
    BigInteger number = new BigInteger(content);
    require(content.length == number.bitLength() / Byte.SIZE + 1);
    return number;
  }

  /// The content as a number from 0 to the largest `long`, cut to the largest `int`.
  int count() throws IOException {
    BigInteger number = number();
    require(number.signum() >= 0 && number.bitLength() < Long.SIZE);
    return (int) Math.min(number.longValue(), Integer.MAX_VALUE);
  }

  boolean truth() throws IOException {
    require(tag == BOOLEAN && content.length == 1 && (content[0] == 0 || content[0] == -1));
    return content[0] != 0;
  }

  /// The content of an object identifier whose numbers fit into an `int`.
  ByteBuffer id() throws IOException {
    long number = 0;
    for (byte digit : content) {
      number = number << 7 | digit & (LONG - 1);
      require(number <= Integer.MAX_VALUE);
      number = digit < 0 ? number : 0;
    }
    return longId();
  }

  /// The content of an object identifier with numbers of any size.
  ByteBuffer longId() throws IOException {
    require(tag == OID && content.length > 0 && content[content.length - 1] >= 0);
    for (int i = 0; i < content.length; i++) {
      require(content[i] != (byte) LONG || i > 0 && content[i - 1] < 0); // no leading zero
    }
    return ByteBuffer.wrap(content);
  }

  /// One character for each byte of the content.
  String latin1() {
    return new String(content, StandardCharsets.ISO_8859_1);
  }

  private static List<Der> split(byte[] bytes) throws IOException {
    List<Der> values = new ArrayList<>();
    int at = 0;
    while (at < bytes.length) {
      int tag = bytes[at++] & 0xff;
      require(at < bytes.length && (tag & LONG_TAG) != LONG_TAG);
      long length = bytes[at++] & 0xff;
      if (length >= LONG) {
        int more = (int) length - LONG;
        require(more >= 1 && more <= 4 && more <= bytes.length - at && bytes[at] != 0);
        length = new BigInteger(1, bytes, at, more).longValue();
        require(length >= LONG);
        at += more;
      }
      require(length <= bytes.length - at);
      values.add(new Der(tag, Arrays.copyOfRange(bytes, at, at + (int) length)));
      at += (int) length;
    }
    return values;
  }

  private static void require(boolean holds) throws IOException {
    if (!holds) {
      throw new IOException("malformed DER");
    }
  }
}
