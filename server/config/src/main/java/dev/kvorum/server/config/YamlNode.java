package dev.kvorum.server.config;

import java.util.List;
import java.util.Map;

/// A value of a YAML document, with the line it starts in, from 1.
sealed interface YamlNode {
  int line();

  /// A word, a number, a quoted text.
  ///
  /// @param text as it stands in the file, without its quotes
  /// @param plain true when YAML may read more than text into it
  record Scalar(String text, boolean plain, int line) implements YamlNode {}

  record Sequence(List<YamlNode> items, int line) implements YamlNode {}

  /// @param fields by key, in the order of the file
  record Mapping(Map<String, Field> fields, int line) implements YamlNode {}

  /// What a key holds.
  ///
  /// @param line where the key stands
  /// @param merged true when it came in by `<<`
  /// @param anchored true when other places refer to the value
  record Field(YamlNode value, int line, boolean merged, boolean anchored) {}
}
