package dev.kvorum.ctl;

import java.util.ArrayList;
import java.util.List;

/// A table without borders. The first columns have numbers and are aligned to the right, the others to the left.
final class Columns {
  private final int numberColumns;
  private final int[] widths;
  private final List<String[]> rows = new ArrayList<>();

  Columns(int numberColumns, String... headings) {
    this.numberColumns = numberColumns;
    this.widths = new int[headings.length];
    row(headings);
  }

  void row(String... cells) {
    rows.add(cells);
    for (int i = 0; i < cells.length; i++) {
      widths[i] = Math.max(widths[i], cells[i].length());
    }
  }

  String text() {
    StringBuilder text = new StringBuilder();
    for (String[] cells : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < cells.length; i++) {
        String padding = " ".repeat(widths[i] - cells[i].length());
        line.append(i < numberColumns ? padding + cells[i] : cells[i] + padding).append("  ");
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }
}
