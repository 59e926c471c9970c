package dev.kvorum.inspect.keyspace;

import org.jspecify.annotations.Nullable;

/// Finds a string of bytes by the Knuth-Morris-Pratt algorithm.
final class LiteralFinder implements Finder {
  private final byte[] folded = new byte[256];
  private final byte[] pattern;

  /// For each length of a partial match, the length of the next shorter one.
  private final int[] fallback;

  /// @param ignoreCase of ASCII letters
  LiteralFinder(byte[] literal, boolean ignoreCase) {
    for (int value = 0; value < folded.length; value++) {
      folded[value] = (byte) (ignoreCase && value < 0x80 ? Character.toLowerCase(value) : value);
    }
    this.pattern = new byte[literal.length];
    this.fallback = new int[literal.length + 1];
    for (int at = 0; at < literal.length; at++) {
      pattern[at] = folded[literal[at] & 0xff];
      fallback[at + 1] = at == 0 ? 0 : extend(fallback[at], pattern[at]);
    }
  }

  private int extend(int matched, byte next) {
    int length = matched;
    while (length > 0 && pattern[length] != next) {
      length = fallback[length];
    }
    return pattern[length] == next ? length + 1 : 0;
  }

  @Override
  public @Nullable Found find(byte[] text) {
    int matched = 0;
    for (int at = 0; at < text.length; at++) {
      matched = extend(matched, folded[text[at] & 0xff]);
      if (matched == pattern.length) {
        return new Found(at + 1 - matched, at + 1);
      }
    }
    return null;
  }
}
