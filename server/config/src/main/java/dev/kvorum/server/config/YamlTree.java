package dev.kvorum.server.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// Reads the first document of a YAML text, or JSON, which is YAML.
///
/// Built from the parser's events instead of the library's own tree, which expands aliases, recurses as deep as the
/// text does, and knows no merge keys. Of a key given twice the last counts, and a merge replaces the keys above it, as
/// for etcd; both are told.
final class YamlTree {
  /// A configuration needs four.
  static final int DEPTH_MAX = 64;

  /// Values that aliases may repeat in all.
  static final int REPEATED_MAX = 10_000;

  /// A long text counts as one more value for so many characters.
  private static final int CHARACTERS_PER_VALUE = 256;

  private static final String INVALID_ESCAPE = "found invalid Unicode character escape code";
  private static final String MERGE = "<<";
  private static final String TAGS = "tag:yaml.org,2002:";
  private static final List<String> RESOLVED_TAGS =
      List.of(TAGS + "int", TAGS + "float", TAGS + "bool", TAGS + "null", TAGS + "timestamp");

  private final Iterator<Event> events;
  private final List<Note> notes;
  private final Map<String, Anchored> anchors = new HashMap<>();
  private int values;
  private int repeated;

  /// @param values how many it holds, itself and those of its aliases included
  private record Anchored(YamlNode node, int values) {}

  private YamlTree(Iterator<Event> events, List<Note> notes) {
    this.events = events;
    this.notes = notes;
  }

  /// @param notes receives warnings about ignored settings
  /// @return null for an empty document
  /// @throws ValueException when it is not YAML, or past a limit
  static @Nullable YamlNode parse(String text, List<Note> notes) throws ValueException {
    // the reader moves its whole window for each piece it adds: one piece
    LoadSettings settings =
        LoadSettings.builder().setBufferSize(text.length() + 1).setCodePointLimit(Integer.MAX_VALUE).build();
    try {
      return new YamlTree(new Parse(settings).parseString(text).iterator(), notes).document();
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(0);
      throw new ValueException(String.valueOf(refusal(line, e.getProblem()).getMessage()), YamlSlip.hint(text, line));
    } catch (ReaderException e) {
      int index = text.offsetByCodePoints(0, Math.min(e.getPosition(), text.codePointCount(0, text.length())));
      throw refusal(
          ConfigText.lineAt(text, index), "the character U+%04X cannot stand in a text".formatted(e.getCodePoint()));
    } catch (YamlEngineException e) {
      throw refusal(0, String.valueOf(e.getMessage()));
    } catch (NumberFormatException e) { // the library lets it pass
      throw refusal(0, INVALID_ESCAPE);
    }
  }

  private static ValueException refusal(int line, String why) {
    return new ValueException(
        "error converting YAML to JSON: yaml: " + (line == 0 ? "" : "line " + line + ": ") + why);
  }

  private @Nullable YamlNode document() throws ValueException {
    while (events.hasNext()) {
      Event event = events.next();
      if (event instanceof NodeEvent node) {
        YamlNode root = node(node, 0);
        warnOfMoreDocuments();
        return root;
      }
    }
    return null;
  }

  /// Any other trailing text is invalid YAML and is refused. etcd silently stops reading there, and so loses the
  /// settings below an indentation mistake.
  private void warnOfMoreDocuments() {
    events.next();
    Event next = events.next();
    if (next.getEventId() == Event.ID.DocumentStart && !isEmptyDocument()) {
      notes.add(
          Note.warn("only the first document of the configuration file counts", "ends-before-line", lineOf(next)));
    }
  }

  private boolean isEmptyDocument() {
    try {
      return events.next() instanceof ScalarEvent scalar && scalar.getValue().isEmpty();
    } catch (YamlEngineException | NumberFormatException notYaml) {
      return false;
    }
  }

  private YamlNode node(NodeEvent event, int depth) throws ValueException {
    int line = lineOf(event);
    if (depth > DEPTH_MAX) {
      throw refusal(line, "nested deeper than " + DEPTH_MAX + " levels");
    }
    if (event instanceof AliasEvent alias) {
      return repeat(alias.getAlias().getValue(), line);
    }
    int before = values++;
    YamlNode node =
        switch (event) {
          case ScalarEvent scalar -> scalar(scalar, line);
          case SequenceStartEvent ignored -> sequence(line, depth);
          case MappingStartEvent ignored -> mapping(line, depth);
          default -> throw refusal(line, "unexpected " + event.getEventId());
        };
    event.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), new Anchored(node, values - before)));
    return node;
  }

  /// Returns the anchored node itself, not a copy. It counts towards the size limit again, because a walk of the tree
  /// visits it once for each alias.
  private YamlNode repeat(String name, int line) throws ValueException {
    Anchored target = anchors.get(name);
    if (target == null) {
      throw refusal(line, "unknown anchor '" + name + "' referenced");
    }
    values += target.values;
    repeated += target.values;
    if (repeated > REPEATED_MAX) {
      throw refusal(line, "document contains excessive aliasing: more than " + REPEATED_MAX + " values");
    }
    return target.node;
  }

  private YamlNode.Scalar scalar(ScalarEvent event, int line) throws ValueException {
    String text = event.getValue();
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) { // half of a surrogate pair
      throw refusal(line, INVALID_ESCAPE);
    }
    values += text.length() / CHARACTERS_PER_VALUE;
    return new YamlNode.Scalar(text, isPlain(event, line), line);
  }

  private static boolean isPlain(ScalarEvent scalar, int line) throws ValueException {
    String tag = scalar.getTag().orElse("");
    if (tag.equals(TAGS + "binary")) {
      throw refusal(line, "!!binary is not supported");
    }
    return tag.isEmpty() ? scalar.getScalarStyle() == ScalarStyle.PLAIN : RESOLVED_TAGS.contains(tag);
  }

  private YamlNode.Sequence sequence(int line, int depth) throws ValueException {
    List<YamlNode> items = new ArrayList<>();
    while (events.next() instanceof NodeEvent item) {
      items.add(node(item, depth + 1));
    }
    return new YamlNode.Sequence(items, line);
  }

  private YamlNode.Mapping mapping(int line, int depth) throws ValueException {
    Map<String, YamlNode.Field> fields = new LinkedHashMap<>();
    while (events.next() instanceof NodeEvent keyEvent) {
      if (!(node(keyEvent, depth + 1) instanceof YamlNode.Scalar key)) {
        throw refusal(lineOf(keyEvent), "a key must be a word");
      }
      NodeEvent valueEvent = (NodeEvent) events.next();
      YamlNode value = node(valueEvent, depth + 1);
      if (key.text().equals(MERGE) && key.plain()) {
        merge(value, key.line(), fields);
      } else {
        boolean anchored = valueEvent.getAnchor().isPresent() && !(valueEvent instanceof AliasEvent);
        put(key.text(), new YamlNode.Field(value, key.line(), false, anchored), fields);
      }
    }
    return new YamlNode.Mapping(fields, line);
  }

  private void merge(YamlNode from, int line, Map<String, YamlNode.Field> into) throws ValueException {
    switch (from) {
      case YamlNode.Mapping mapping ->
          mapping
              .fields()
              .forEach((key, field) -> put(key, new YamlNode.Field(field.value(), line, true, false), into));
      case YamlNode.Sequence sequence when sequence.items().stream().allMatch(YamlNode.Mapping.class::isInstance) -> {
        // earlier ones count more
        for (YamlNode mapping : sequence.items().reversed()) {
          merge(mapping, line, into);
        }
      }
      default -> throw refusal(line, "map merge requires map or sequence of maps as the value");
    }
  }

  private void put(String key, YamlNode.Field field, Map<String, YamlNode.Field> into) {
    YamlNode.Field before = into.put(key, field);
    if (before != null && !before.merged()) {
      notes.add(
          Note.warn(
              "a key of the configuration file is given twice; the last counts",
              "key", key, "line", before.line(), "last-line", field.line()));
    }
  }

  private static int lineOf(Event event) {
    Optional<Mark> mark = event.getStartMark();
    return mark.map(at -> at.getLine() + 1).orElse(0);
  }
}
