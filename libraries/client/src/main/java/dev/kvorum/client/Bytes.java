package dev.kvorum.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// An immutable run of bytes: a key, or a value. Keys are ordered as etcd orders them, by unsigned bytes.
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] array;

  private Bytes(byte[] array) {
    this.array = array;
  }

  /// A copy of `bytes`.
  public static Bytes of(byte... bytes) {
    return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
  }

  /// The text in UTF-8.
  public static Bytes of(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Does not copy `array`, which must not be modified afterwards.
  static Bytes wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array);
  }

  /// The backing array, which must not be modified.
  byte[] array() {
    return array;
  }

  public int size() {
    return array.length;
  }

  public boolean isEmpty() {
    return array.length == 0;
  }

  public boolean startsWith(Bytes prefix) {
    return array.length >= prefix.array.length
        && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
  }

  /// Decoded as UTF-8, with U+FFFD for invalid bytes.
  public String text() {
    return new String(array, StandardCharsets.UTF_8);
  }

  public byte[] toByteArray() {
    return array.clone();
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(array, other.array);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes && Arrays.equals(array, ((Bytes) other).array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  /// The text if it is printable ASCII, else hexadecimal digits.
  @Override
  public String toString() {
    for (byte b : array) {
      if (b < ' ' || b == 0x7f) {
        return "0x" + HexFormat.of().formatHex(array);
      }
    }
    return text();
  }
}
