package dev.kvorum.state.backend;

import java.util.zip.CRC32C;

/// The CRC-32C of parts that follow each other. Of a part, it needs either the bytes, or the CRC and the length.
public final class CrcChain {
  /// The Castagnoli polynomial, bits reflected.
  private static final int POLYNOMIAL = 0x82F63B78;

  /// At position n, the polynomial by which 2^n following bytes multiply a CRC.
  private static final int[] POWERS = powers();

  private final CRC32C tail = new CRC32C();
  private long tailLength;
  private int head;
  private long headLength;

  public void add(byte[] bytes, int length) {
    tail.update(bytes, 0, length);
    tailLength += length;
  }

  public void add(int crc, long length) {
    head = shifted(value(), length) ^ crc;
    headLength += tailLength + length;
    tail.reset();
    tailLength = 0;
  }

  public int value() {
    return shifted(head, tailLength) ^ (int) tail.getValue();
  }

  public long length() {
    return headLength + tailLength;
  }

  private static int shifted(int crc, long bytes) {
    int product = crc;
    for (long bits = bytes; bits != 0 && product != 0; bits &= bits - 1) {
      product = multiply(product, POWERS[Long.numberOfTrailingZeros(bits)]);
    }
    return product;
  }

  private static int[] powers() {
    int[] powers = new int[Long.SIZE];
    powers[0] = Integer.MIN_VALUE >>> Byte.SIZE; // x^8
    for (int n = 1; n < powers.length; n++) {
      powers[n] = multiply(powers[n - 1], powers[n - 1]);
    }
    return powers;
  }

  /// Modulo the polynomial. The highest bit is the coefficient of x^0.
  private static int multiply(int left, int right) {
    int product = 0;
    int term = right;
    for (int bits = left; bits != 0; bits <<= 1) {
      product ^= bits < 0 ? term : 0;
      term = term >>> 1 ^ ((term & 1) == 0 ? 0 : POLYNOMIAL);
    }
    return product;
  }
}
