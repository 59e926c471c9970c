package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The changes of settings that the tables of `docs/operating/migration.md` ask for.
///
/// @param removed names of flags, of which some end in `*`
/// @param replaced parts of flags, with the text to write in their place
record MigrationManual(List<String> removed, Map<String, String> replaced) {
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  static MigrationManual toLastRelease() throws IOException {
    return read("Kvorum 1.0.0");
  }

  static MigrationManual toVersion030() throws IOException {
    return read("Kvorum 1.0.0", "Kvorum 0.3.0");
  }

  static MigrationManual toVersion020() throws IOException {
    return read("Kvorum 1.0.0", "Kvorum 0.3.0", "Kvorum 0.2.0");
  }

  static MigrationManual toEtcd() throws IOException {
    return read("Kvorum 1.0.0", "Kvorum 0.3.0", "Kvorum 0.2.0", "etcd 3.7");
  }

  private static MigrationManual read(String... programs) throws IOException {
    String page = Files.readString(Repository.root().resolve("docs/operating/migration.md"));
    List<String> removed = new ArrayList<>();
    Map<String, String> replaced = new LinkedHashMap<>();
    for (String program : programs) {
      String heading = "\n## Move back to " + program;
      assertThat(page).contains(heading);
      String section = page.substring(page.indexOf(heading)).split("\n## ", -1)[1];
      for (String row : section.lines().filter(line -> line.startsWith("|")).skip(2).toList()) {
        String[] cells = row.split("\\|", -1);
        List<String> settings = code(cells[1]);
        if (cells[2].strip().equals("Remove")) {
          removed.addAll(settings);
        } else {
          List<String> replacements = code(cells[2]);
          assertThat(replacements).as(row).hasSameSizeAs(settings);
          for (int i = 0; i < settings.size(); i++) {
            replaced.put(settings.get(i), replacements.get(i));
          }
        }
      }
    }
    return new MigrationManual(removed, replaced);
  }

  private static List<String> code(String cell) {
    return CODE.matcher(cell).results().map(span -> span.group(1)).toList();
  }

  /// @param flag with or without a value
  boolean removes(String flag) {
    String name = flag.replaceFirst("=.*", "");
    return removed.stream().anyMatch(each -> name.matches(each.replace("*", ".*")));
  }

  /// The command line for the older program.
  List<String> change(List<String> flags) {
    return flags.stream().filter(flag -> !removes(flag)).map(this::rewrite).toList();
  }

  /// Only a name or a whole value counts, because a path may contain the same text.
  private String rewrite(String flag) {
    for (Map.Entry<String, String> row : replaced.entrySet()) {
      if (flag.startsWith(row.getKey()) || flag.endsWith("=" + row.getKey())) {
        return flag.replace(row.getKey(), row.getValue());
      }
    }
    return flag;
  }
}
