package dev.kvorum.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A generated page in `docs/reference`. A test builds the page from the product's definitions and calls [#check].
///
/// The pages have lists instead of tables, because long names leave no room for other columns on a narrow screen.
public final class ReferencePage {
  private static final String COMMAND = "checks/write-references";

  /// A code span, or a word that must become one: a flag, a URL, or a word with a character that Markdown interprets.
  private static final Pattern CODE =
      Pattern.compile("`[^`]+`|(?:(?<!\\w)--|[^\\s(`\\[]*(?:[<>|*_$=\\\\]|://))\\S*?(?:\\.{3})?(?=[.,;:)]*(?:\\s|$))");

  private final Path file;
  private final StringBuilder text = new StringBuilder();

  /// @param source what the page is generated from, in Markdown
  public ReferencePage(String name, String title, String source) {
    file = Repository.root().resolve("docs/reference/" + name + ".md");
    add("# " + title);
    add("This page is generated from " + source + ". Do not edit it: `" + COMMAND + "` rewrites it.");
  }

  /// Adds a heading, paragraphs or another block.
  public void add(String markdown) {
    text.append(markdown.strip()).append("\n\n");
  }

  /// Adds an item of a list.
  ///
  /// @param help plain text
  /// @param facts sentences in Markdown, of which some may be empty
  public void addEntry(String name, String help, String... facts) {
    assertFalse(help.isBlank(), name + " has no description");
    String more = Stream.of(facts).filter(fact -> !fact.isEmpty()).collect(Collectors.joining(" "));
    add("- **`" + name + "`**<br>" + sentence(help) + (more.isEmpty() ? "" : "<br>" + more));
  }

  /// Converts a help text to one line of Markdown that ends with a punctuation mark.
  public static String sentence(String help) {
    String line = help.strip().replaceAll("\\s+", " ");
    return CODE.matcher(line).replaceAll(word -> Matcher.quoteReplacement("`" + word.group().replace("`", "") + "`"))
        + (line.endsWith(".") || line.endsWith(":") ? "" : ".");
  }

  /// A sentence such as "Default: `5`.", or the empty text if the value is empty.
  public static String fact(String label, String value) {
    return value.isEmpty() ? "" : label + ": `" + value + "`.";
  }

  public static String fact(String label, Collection<String> values) {
    return fact(label, String.join("`, `", values));
  }

  /// Fails if the file differs from this page. With `-Dkvorum.references.write=true`, writes the file first.
  public void check() throws IOException {
    List<String> lines = text.toString().strip().lines().toList();
    if (Boolean.getBoolean("kvorum.references.write")) {
      Files.writeString(file, String.join("\n", lines) + "\n");
    }
    assertIterableEquals(
        lines, Files.exists(file) ? Files.readAllLines(file) : List.of(), file + " is out of date: run " + COMMAND);
  }
}
