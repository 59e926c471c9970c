package dev.kvorum.inspect.keyspace;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Builds the [RegexFilter] of an expression that [RegexCompiler] has accepted.
///
/// Each simplification only lets more texts pass: `^` and `\b` are always true, counted repetitions have no upper
/// limit, and the 65th position shares the bit of the first.
final class RegexFilterParser {
  private static final Pattern GROUP = Pattern.compile("\\((?:\\?:|(?!\\?))");
  private static final Pattern ASSERTION = Pattern.compile("\\^|\\\\[bB]");

  /// A plain character, an escape, or a class without named classes.
  private static final Pattern CHARACTER =
      Pattern.compile(
          "[^\\\\()\\[{|*+?]"
              + "|\\\\(?:[dDwWsSnrt\\p{Punct}]|[pP]\\{\\w+\\})"
              + "|\\[\\^?+\\]?+(?:\\\\.|[^\\[\\]\\\\])*+\\]");

  /// A number with a leading zero makes the braces plain characters.
  private static final Pattern REPETITION =
      Pattern.compile("(?:[*+?]|\\{(?<min>0|[1-9]\\d*)(?:,(?:0|[1-9]\\d*)?)?\\})\\??");

  private final String regex;
  private final Matcher token;
  private final long[] follow = new long[Long.SIZE];
  private final Map<String, Long> characters = new LinkedHashMap<>();
  private long textEnds;
  private int positionCount;
  private int at;

  /// A part of the expression, with the positions that can begin it and end it.
  private record Part(long first, long last, boolean isOptional) {
    static final Part EMPTY = new Part(0, 0, true);

    Part or(Part other) {
      return new Part(first | other.first, last | other.last, isOptional || other.isOptional);
    }
  }

  private RegexFilterParser(String regex) {
    this.regex = regex;
    this.token = GROUP.matcher(regex);
  }

  /// @return null if every text would pass, or if the expression has rarer syntax, such as flags or `\Q`
  static @Nullable RegexFilter parse(String regex, boolean ignoreCase) {
    RegexFilterParser parser = new RegexFilterParser(regex);
    boolean foldsCase = parser.skip("(?i)") || ignoreCase;
    Part whole = parser.alternatives();
    if (parser.at < regex.length() || whole.isOptional()) {
      return null;
    }
    Map<com.google.re2j.Pattern, Long> compiled = new LinkedHashMap<>();
    parser.characters.forEach((text, positions) -> compiled.put(RegexCompiler.compile(text, foldsCase), positions));
    return new RegexFilter(whole.first(), whole.last(), parser.follow, parser.textEnds, compiled);
  }

  private Part alternatives() {
    Part any = sequence();
    while (skip("|")) {
      any = any.or(sequence());
    }
    return any;
  }

  /// Ends at the first token that begins no atom.
  private Part sequence() {
    Part all = Part.EMPTY;
    while (true) {
      int start = at;
      Part atom = atom();
      if (at == start) {
        return all;
      }
      all = join(all, skip(REPETITION) ? repeat(atom, start) : atom);
    }
  }

  private Part atom() {
    if (skip(GROUP)) {
      Part inner = alternatives();
      skip(")");
      return inner;
    }
    if (skip("$")) {
      Part end = newPosition();
      textEnds |= end.first();
      return end;
    }
    if (skip(ASSERTION) || !skip(CHARACTER)) {
      return Part.EMPTY;
    }
    Part character = newPosition();
    characters.merge(token.group(), character.first(), (a, b) -> a | b);
    return character;
  }

  /// Applies the repetition in [#token]. Each required copy needs its own positions, so the atom is parsed again.
  private Part repeat(Part atom, int atomStart) {
    char operator = token.group().charAt(0);
    int min =
        switch (operator) {
          case '{' -> Integer.parseInt(token.group("min"));
          case '+' -> 1;
          default -> 0;
        };
    if (operator != '?') {
      link(atom.last(), atom.first());
    }
    int end = at;
    Part all = atom;
    for (int copy = 1; copy < min; copy++) {
      at = atomStart;
      all = join(all, atom());
    }
    at = end;
    return min == 0 ? all.or(Part.EMPTY) : all;
  }

  private Part newPosition() {
    long bit = 1L << (positionCount++ % Long.SIZE);
    return new Part(bit, bit, false);
  }

  private Part join(Part left, Part right) {
    link(left.last(), right.first());
    return new Part(
        left.first() | (left.isOptional() ? right.first() : 0),
        right.last() | (right.isOptional() ? left.last() : 0),
        left.isOptional() && right.isOptional());
  }

  private void link(long from, long to) {
    for (long left = from; left != 0; left &= left - 1) {
      follow[Long.numberOfTrailingZeros(left)] |= to;
    }
  }

  private boolean skip(String text) {
    boolean isNext = regex.startsWith(text, at);
    at += isNext ? text.length() : 0;
    return isNext;
  }

  private boolean skip(Pattern pattern) {
    boolean isNext = token.usePattern(pattern).region(at, regex.length()).lookingAt();
    at = isNext ? token.end() : at;
    return isNext;
  }
}
