package dev.kvorum.server.config;

import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.YamlNode.Field;
import dev.kvorum.server.config.YamlNode.Mapping;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// For the files that are stricter than the configuration file. A misspelled or repeated key would silently lift a
/// limit there, so each is an error.
final class StrictYaml {
  private static final String YAML_ERROR = "error converting YAML to JSON: yaml: ";

  @FunctionalInterface
  interface Parser<T> {
    T parse(String text) throws ValueException;
  }

  private StrictYaml() {}

  /// @param kind such as `quota file`
  /// @throws ValueException with the file, the line and the remedy
  static <T> T read(String kind, Path file, Parser<T> parser) throws ValueException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new ValueException(kind + " " + file + ": it must be a regular file, because it is read repeatedly");
    }
    try {
      return parser.parse(ConfigText.read(file));
    } catch (ValueException e) {
      String opening = "^(open|read) " + Pattern.quote(file.toString()) + ": ";
      String why = String.valueOf(e.getMessage()).replace(YAML_ERROR, "").replaceFirst(opening, "");
      throw new ValueException(kind + " " + file + ": " + why + (e.hint().isEmpty() ? "" : "; " + e.hint()));
    }
  }

  /// The only document of `text`; null if it is empty.
  ///
  /// @param item what the file lists, such as `quota`
  static @Nullable YamlNode document(String text, String item) throws ValueException {
    List<Note> ignored = new ArrayList<>();
    YamlNode root = YamlTree.parse(text, ignored);
    if (ignored.isEmpty()) {
      return root;
    }
    // The notes of YamlTree are about a repeated key or a second document, and end with the line.
    List<Object> fields = ignored.getFirst().fields();
    int line = (Integer) fields.getLast();
    String key = GoQuote.of(fields.get(1).toString());
    throw fields.getFirst().equals("key")
        ? error(line, key + " is given twice", "begin each " + item + " with \"- \"")
        : error(line, "a second document", "put all " + item + "s into one list");
  }

  static void requireKnown(Mapping mapping, List<String> known) throws ValueException {
    for (Map.Entry<String, Field> field : mapping.fields().entrySet()) {
      if (!known.contains(field.getKey())) {
        List<String> similar = SimilarNames.bySpelling(field.getKey(), known);
        throw error(
            field.getValue().line(), "unknown key " + GoQuote.of(field.getKey()),
            similar.isEmpty() ? "expected " + String.join(", ", known) : "did you mean " + similar.getFirst() + "?");
      }
    }
  }

  static ValueException error(int line, String why, String hint) {
    return new ValueException("line " + line + ": " + why, hint);
  }
}
