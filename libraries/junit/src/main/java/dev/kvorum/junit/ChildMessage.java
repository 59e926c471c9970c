package dev.kvorum.junit;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// One line between [ChildJvm] and [ChildMain]. Both ends come from the same jar, so the format has no version.
///
/// @param id pairs a reply with its request; 0 for a log line
record ChildMessage(long id, Kind kind, List<String> values) {
  /// Tells messages from what the JVM itself writes to the standard output.
  private static final String PREFIX = "kvorum-junit ";

  /// A request's values are the number of the cluster, and then the arguments of the method of [Backend].
  enum Kind {
    START,
    ID,
    ENDPOINT,
    IS_RUNNING,
    IS_LEADER,
    APPLY,
    SLOW_DISK,
    AWAIT_LEADER,
    COMPACT,
    CLOSE,
    /// The reply with the results.
    DONE,
    /// The reply with an exception's class, message and stack trace.
    FAILED,
    /// A logger's name, a level and a line.
    LOG
  }

  String toLine() {
    return PREFIX + id + " " + kind
        + values.stream()
            .map(value -> " " + URLEncoder.encode(value, StandardCharsets.UTF_8))
            .collect(Collectors.joining());
  }

  /// Empty if the line is no message.
  static Optional<ChildMessage> parse(String line) {
    if (!line.startsWith(PREFIX)) {
      return Optional.empty();
    }
    String[] words = line.substring(PREFIX.length()).split(" ", -1);
    try {
      List<String> values =
          Arrays.stream(words).skip(2).map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8)).toList();
      return Optional.of(new ChildMessage(Long.parseLong(words[0]), Kind.valueOf(words[1]), values));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty(); // the child ended in the middle of the line
    }
  }
}
