package dev.kvorum.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A table as `-w table` draws it: headings in capitals and centred, cells to the right.
public final class Table {
  private final List<String[]> rows = new ArrayList<>();

  public Table(String... headings) {
    String[] capitals = new String[headings.length];
    for (int i = 0; i < headings.length; i++) {
      capitals[i] = headings[i].replace('_', ' ').toUpperCase(Locale.ROOT);
    }
    rows.add(capitals);
  }

  /// @param cells as many as there are headings
  public Table row(String... cells) {
    rows.add(cells);
    return this;
  }

  public String text() {
    int[] widths = new int[rows.getFirst().length];
    for (String[] row : rows) {
      for (int i = 0; i < row.length; i++) {
        widths[i] = Math.max(widths[i], width(row[i]));
      }
    }
    StringBuilder text = new StringBuilder();
    rule(text, widths, "┌┬┐");
    for (int i = 0; i < rows.size(); i++) {
      row(text, rows.get(i), widths, i == 0);
      if (i == 0) {
        rule(text, widths, "├┼┤");
      }
    }
    rule(text, widths, "└┴┘");
    return text.toString();
  }

  private static int width(String cell) {
    return cell.codePointCount(0, cell.length());
  }

  /// @param corners left, between columns, and right
  private static void rule(StringBuilder text, int[] widths, String corners) {
    text.append(corners.charAt(0));
    for (int i = 0; i < widths.length; i++) {
      text.repeat("─", widths[i] + 2).append(corners.charAt(i + 1 < widths.length ? 1 : 2));
    }
    text.append('\n');
  }

  private static void row(StringBuilder text, String[] cells, int[] widths, boolean isCentred) {
    for (int i = 0; i < cells.length; i++) {
      int blank = widths[i] - width(cells[i]);
      int left = isCentred ? blank / 2 : blank;
      text.append("│ ").repeat(" ", left).append(cells[i]).repeat(" ", blank - left).append(' ');
    }
    text.append("│\n");
  }
}
