package dev.kvorum.inspect.keyspace;

import com.google.protobuf.ByteString;
import com.google.re2j.Pattern;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.env.Clock;
import dev.kvorum.inspect.common.Inspection;
import org.jspecify.annotations.Nullable;

/// Finds a pattern in time that is linear in the length of the text. For one thread.
interface Finder {
  int PATTERN_BYTES_MAX = 1_024;

  /// Offsets in bytes.
  record Found(int start, int end) {}

  /// The first match, or null.
  ///
  /// @throws dev.kvorum.api.EtcdException if the search takes too long
  @Nullable Found find(byte[] text);

  /// @throws dev.kvorum.api.EtcdException if the pattern is invalid or too large
  static Finder of(SearchRequest request, Clock clock) {
    ByteString pattern = request.getPattern();
    if (pattern.isEmpty() || pattern.size() > PATTERN_BYTES_MAX) {
      throw Inspection.invalid("the pattern must have 1 to " + PATTERN_BYTES_MAX + " bytes, not " + pattern.size());
    }
    String text = pattern.toStringUtf8();
    if (request.getIsRegex()) {
      if (!pattern.isValidUtf8()) {
        throw Inspection.invalid("a regular expression must be valid UTF-8");
      }
      return new RegexFinder(text, request.getIgnoreCase(), clock);
    }
    boolean foldsUnicode = request.getIgnoreCase() && pattern.isValidUtf8() && text.length() < pattern.size();
    return foldsUnicode
        ? new RegexFinder(Pattern.quote(text), true, clock)
        : new LiteralFinder(pattern.toByteArray(), request.getIgnoreCase());
  }
}
