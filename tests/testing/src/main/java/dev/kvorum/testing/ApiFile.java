package dev.kvorum.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The file `api.txt` of a module: the [Signatures] that callers may rely on.
public final class ApiFile {
  /// The system property with which [#check] writes additions to the file.
  private static final String ACCEPT = "kvorum.api.accept";

  private static final Pattern PACKAGE = Pattern.compile("\\b([a-z]\\w*\\.)+(?=[A-Z])");

  private final Path file;
  private final boolean acceptsAdditions;

  ApiFile(Path file, boolean acceptsAdditions) {
    this.file = file;
    this.acceptsAdditions = acceptsAdditions;
  }

  public static ApiFile of(String module) {
    return new ApiFile(Repository.module(module).resolve("api.txt"), Boolean.getBoolean(ACCEPT));
  }

  /// Fails if `current` would break a caller, or has additions that the file lacks.
  public void check(SortedSet<String> current) throws IOException {
    checkCompatible(current);
    List<String> added = new ArrayList<>(current);
    added.removeAll(Files.readAllLines(file));
    if (acceptsAdditions) {
      Files.write(file, current);
    } else {
      requireNone(added, file + " lacks these additions. If they are meant to be public, run checks/accept-api");
    }
  }

  /// Fails if `current` would break a caller. Additions are ignored.
  public void checkCompatible(SortedSet<String> current) throws IOException {
    List<String> recorded = Files.readAllLines(file);
    List<String> breaks = new ArrayList<>();
    for (String line : recorded) {
      if (!current.contains(line) && !isImplementedNow(line, current)) {
        breaks.add("removed or changed: " + line);
      }
    }
    for (String line : current) {
      String type = line.substring(0, line.indexOf(": ") + 2);
      if (line.startsWith(type + Signatures.ABSTRACT)
          && recorded.contains(type + Signatures.EXTENSIBLE)
          && !recorded.contains(line)) {
        breaks.add("must now be implemented or given: " + line);
      }
    }
    requireNone(breaks, "This change would break a caller of the API in " + file);
  }

  private static boolean isImplementedNow(String recordedLine, SortedSet<String> current) {
    return current.contains(recordedLine.replace(": " + Signatures.ABSTRACT, ": "));
  }

  /// The lines that name a type from outside the JDK's `java` packages and outside `packages`.
  public static List<String> linesWithOtherTypes(Collection<String> lines, String... packages) {
    return lines.stream()
        .filter(
            line ->
                PACKAGE.matcher(line).results()
                    .map(MatchResult::group)
                    .map(name -> name.substring(0, name.length() - 1))
                    .anyMatch(name -> !name.startsWith("java.") && !List.of(packages).contains(name)))
        .toList();
  }

  private static void requireNone(List<String> lines, String message) {
    if (!lines.isEmpty()) {
      throw new AssertionError(message + ":\n  " + String.join("\n  ", lines));
    }
  }
}
