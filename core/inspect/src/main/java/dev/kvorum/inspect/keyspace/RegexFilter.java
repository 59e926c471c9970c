package dev.kvorum.inspect.keyspace;

import com.google.re2j.Pattern;
import java.util.Arrays;
import java.util.Map;

/// Rules out texts that a regular expression cannot match, several times as quickly as RE2/J. For one thread.
///
/// It is a Glushkov automaton: each character or class of the expression is a *position*, and a set of positions is
/// the bits of a `long`. It accepts more texts than the expression does ([RegexFilterParser]).
final class RegexFilter {
  private static final int CACHE_SLOTS = 4_096;

  private final long first;
  private final long last;
  private final long[] follow;
  private final long textEnds;
  private final Map<Pattern, Long> characters;
  private final int[] cachedCodePoints = new int[CACHE_SLOTS];
  private final long[] cachedPositions = new long[CACHE_SLOTS];

  /// @param first the positions that can begin a match
  /// @param last the positions that can end a match
  /// @param follow for each position, the positions that can come next
  /// @param textEnds the positions of `$`
  /// @param characters the positions of each character or class
  RegexFilter(long first, long last, long[] follow, long textEnds, Map<Pattern, Long> characters) {
    this.first = first;
    this.last = last;
    this.follow = follow;
    this.textEnds = textEnds;
    this.characters = characters;
    Arrays.fill(cachedCodePoints, -1);
  }

  boolean mayMatch(CharSequence text) {
    long active = 0;
    int at = 0;
    while (at < text.length() && (active & last) == 0) {
      int codePoint = Character.codePointAt(text, at);
      active = after(active) & positionsOf(codePoint);
      at += Character.charCount(codePoint);
    }
    return (active & last) != 0 || (after(active) & textEnds) != 0;
  }

  private long after(long active) {
    long next = first;
    for (long left = active; left != 0; left &= left - 1) {
      next |= follow[Long.numberOfTrailingZeros(left)];
    }
    return next;
  }

  private long positionsOf(int codePoint) {
    int slot = codePoint & (CACHE_SLOTS - 1);
    if (cachedCodePoints[slot] != codePoint) {
      cachedCodePoints[slot] = codePoint;
      cachedPositions[slot] = positionsMatching(Character.toString(codePoint));
    }
    return cachedPositions[slot];
  }

  /// Asks RE2/J, so that classes and case mean the same as in the search.
  private long positionsMatching(String character) {
    long positions = 0;
    for (Map.Entry<Pattern, Long> entry : characters.entrySet()) {
      positions |= entry.getKey().matches(character) ? entry.getValue() : 0;
    }
    return positions;
  }
}
