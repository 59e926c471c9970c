package dev.kvorum.ctl;

import dev.kvorum.cli.Output;
import java.util.LinkedHashMap;
import java.util.Map;

/// What an import drops from its file. Each kind of warning is shown once, with a count and its first example.
final class ImportWarnings {
  private final Map<String, Kind> kinds = new LinkedHashMap<>();

  private record Kind(long keys, String detail) {}

  /// @param format has `%s` in the place of the number of keys, if it shows that
  void add(String format, String detail) {
    kinds.merge(format, new Kind(1, detail), (old, _) -> new Kind(old.keys() + 1, old.detail()));
  }

  void show(Output out) {
    kinds.forEach(
        (format, kind) ->
            out.line("Warning: " + format.replace("%s", UndoDisplay.keyCount(kind.keys())) + "; " + kind.detail()));
  }
}
