package dev.kvorum.bench;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A Markdown page that says which benchmarks give its figures.
///
/// A line `bench/run ARGUMENTS # NAME` defines a run. A table row that ends with `<!-- NAME; ROW; COLUMN; … -->` keeps
/// its first cell, and gets one more for each column, from the tables that this run prints. A run's table of two
/// columns has rows such as `warm: p50, ms`, which count as the row `warm` and the column `p50, ms`. If such a row has
/// no colon, the comment names no column.
///
/// An image directly above a table is the [Chart] of that table.
record PageText(String text) {
  private static final Pattern RUN = Pattern.compile("(?m)^bench/run (.+?) +# ([\\w-]+)$");
  private static final Pattern ROW = Pattern.compile("(?m)^(\\|[^|\n]*\\|).*<!-- (.+) -->$");
  private static final Pattern STAMP = Pattern.compile("(?m)^.*( <!-- stamp -->)$");
  private static final Pattern CHART = Pattern.compile("(?m)^!\\[.*]\\((.+\\.svg)\\)\n\n((?:\\|.*\n)+)");

  /// The arguments of each run, by its name.
  Map<String, List<String>> runs() {
    Map<String, List<String>> runs = new LinkedHashMap<>();
    for (MatchResult run : RUN.matcher(text).results().toList()) {
      if (runs.put(run.group(2), List.of(run.group(1).split(" +"))) != null) {
        throw new IllegalStateException("two runs are called " + run.group(2));
      }
    }
    return runs;
  }

  /// Each chart, by the path of its image.
  Map<String, Chart> charts() {
    Map<String, Chart> charts = new LinkedHashMap<>();
    for (MatchResult chart : CHART.matcher(text).results().toList()) {
      List<List<String>> lines = chart.group(2).lines().map(PageText::split).toList();
      charts.put(chart.group(1), new Chart(lines.getFirst(), lines.subList(2, lines.size())));
    }
    return charts;
  }

  /// @param outputs what each run has printed, by its name
  /// @param stamp replaces the line that ends with `<!-- stamp -->`
  /// @throws IllegalStateException if a run lacks a figure of the page
  String filled(Map<String, String> outputs, String stamp) {
    String rows = ROW.matcher(text).replaceAll(row -> Matcher.quoteReplacement(filledRow(row, outputs)));
    return STAMP.matcher(rows).replaceAll(Matcher.quoteReplacement(stamp) + "$1");
  }

  private static String filledRow(MatchResult row, Map<String, String> outputs) {
    List<String> names = List.of(row.group(2).split("; "));
    if (names.size() < 2) {
      throw new IllegalStateException("this comment names no run and row: " + row.group(2));
    }
    Map<String, String> cells = cellsOf(outputs.getOrDefault(names.getFirst(), ""));
    List<String> keys = names.stream().skip(2).map(column -> names.get(1) + ": " + column).toList();
    StringBuilder line = new StringBuilder(row.group(1));
    for (String key : keys.isEmpty() ? List.of(names.get(1)) : keys) {
      String cell = cells.get(key);
      if (cell == null) {
        throw new IllegalStateException("the run " + names.getFirst() + " has no figure \"" + key + "\"");
      }
      line.append(' ').append(cell).append(" |");
    }
    return line + " <!-- " + row.group(2) + " -->";
  }

  private static Map<String, String> cellsOf(String output) {
    Map<String, String> cells = new HashMap<>();
    List<String> head = List.of();
    for (String line : output.lines().toList()) {
      if (!line.startsWith("|")) {
        head = List.of();
        continue;
      }
      List<String> row = split(line);
      if (head.isEmpty()) {
        head = row;
      }
      for (int column = 1; column < row.size(); column++) {
        cells.put(row.getFirst() + (row.size() == 2 ? "" : ": " + head.get(column)), row.get(column));
      }
    }
    return cells;
  }

  private static List<String> split(String row) {
    return Stream.of(row.substring(1).split("\\|")).map(String::strip).toList();
  }
}
