package dev.kvorum.api;

import dev.kvorum.testing.ReferenceFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/// etcd's facts as tables, from the optional [ReferenceFolder].
final class Reference {
  private Reference() {}

  /// The rows of a tab-separated table, comments and the title row left out.
  static List<String[]> rows(String file) throws IOException {
    return lines(file).stream()
        .filter(line -> !line.startsWith("#"))
        .skip(1)
        .map(line -> line.split("\t", -1))
        .toList();
  }

  static List<String> lines(String file) throws IOException {
    return Files.readAllLines(ReferenceFolder.require("reference/" + file));
  }
}
