package dev.kvorum.client.rpc;

import java.net.ProtocolException;

/// The code that shortens text in header blocks (RFC 7541, appendix B).
///
/// It is canonical: codes of one length follow each other in the order of their symbols, and the first of a length
/// follows the last that is shorter. So the lengths say it all.
final class Huffman {
  /// How many bits each of the 256 bytes takes, and the end of a text: 5 for A, 6 for B, up to 30 for Z.
  private static final String LENGTHS =
      "ISXXXXXXXTZXXZXXXXXXXXZXXXXXXXXXBFFHIBDGFFDGDBBBAAABBBBBBBCDKBHFIBCCCCCCCCCCCCCCCCCCCCCCDCDIOIJB"
          + "KABABABBBACCBBBABCBAABCCCCCKGJIXPRPPRRRSRSSSSSTSTTRSTSSSSQRSRSSTRQPRRSSQSRRTQRSSQQRQSRSSPRRRSRRS"
          + "VVPORSRUVVVWWVTUOQVWWVWTQQVVXWWWPTPQRQQSRRUUTTVSVWVVWWWWWXWWWWWVZ";

  private static final int BITS_MIN = 5;
  private static final int BITS_MAX = 30;
  private static final int END = 256;

  /// Symbols in the order of their codes.
  private static final short[] SYMBOLS = new short[LENGTHS.length()];
  /// How many codes have a length.
  private static final int[] COUNTS = new int[BITS_MAX + 1];

  static {
    for (int symbol = 0; symbol < SYMBOLS.length; symbol++) {
      COUNTS[bitsOf(symbol)]++;
    }
    int[] next = new int[BITS_MAX + 1];
    for (int bits = BITS_MIN; bits < BITS_MAX; bits++) {
      next[bits + 1] = next[bits] + COUNTS[bits];
    }
    for (int symbol = 0; symbol < SYMBOLS.length; symbol++) {
      SYMBOLS[next[bitsOf(symbol)]++] = (short) symbol;
    }
  }

  private Huffman() {}

  private static int bitsOf(int symbol) {
    return LENGTHS.charAt(symbol) - 'A' + BITS_MIN;
  }

  /// The text that lies packed between `from` and `to`; up to seven bits at its end are filled up with ones.
  static String read(byte[] packed, int from, int to) throws ProtocolException {
    StringBuilder text = new StringBuilder((to - from) * 8 / BITS_MIN);
    int code = 0; // counted from the first code of its length
    int bits = 0;
    int shorter = 0; // symbols whose codes are shorter
    boolean ones = true;
    for (int bit = from * 8; bit < to * 8; bit++) {
      int value = packed[bit >> 3] >> (7 - (bit & 7)) & 1;
      ones &= value == 1;
      code = code << 1 | value;
      bits++;
      if (code < COUNTS[bits]) {
        int symbol = SYMBOLS[shorter + code];
        if (symbol == END) {
          throw new ProtocolException("a packed header goes on behind its end");
        }
        text.append((char) symbol);
        code = 0;
        bits = 0;
        shorter = 0;
        ones = true;
      } else {
        code -= COUNTS[bits];
        shorter += COUNTS[bits];
      }
    }
    if (bits > 7 || !ones) {
      throw new ProtocolException("a packed header ends within a character");
    }
    return text.toString();
  }
}
