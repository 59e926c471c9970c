package dev.kvorum.bench;

import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A table of both servers' figures, as a gnuplot script that prints an SVG image.
///
/// If each row begins with a number, the next two columns are drawn as lines against it. Otherwise the second column is
/// drawn as bars.
record Chart(List<String> head, List<List<String>> rows) {
  private static final Pattern MEDIANS = Pattern.compile("([\\d,.]+) / ([\\d,.]+)");

  private static final String STYLE =
      """
      set terminal svg size 720,%d font 'sans-serif,15' noenhanced background '#ffffff'
      set linetype 1 linecolor '#0b63b6' linewidth 2.5 pointtype 7
      set linetype 2 linecolor '#d97706' linewidth 2.5 pointtype 5
      set border 3 linecolor '#666666'
      set tics nomirror
      """;

  private static final String LINES =
      """
      set logscale xy
      set grid linetype 1 linewidth 1 linecolor '#e5e5e5'
      set key below samplen 2
      set autoscale xfix
      set xlabel '%s'
      array titles = ['%s', '%s']
      set multiplot layout 1,2
      do for [i = 1:2] {
        set title titles[i]
        plot $rows using 6:2*i:xtic(1) with linespoints title 'Kvorum', \\
          '' using 6:2*i+1 with linespoints title 'etcd'
      }
      unset multiplot
      """;

  private static final String BARS =
      """
      set xlabel '%s'
      set xrange [0:*]
      set yrange [|$rows| - 0.5:-0.5]
      set ytics scale 0
      unset xtics
      set key above
      set rmargin 7
      set style fill solid noborder
      plot $rows using 2:0:(0):2:($0-0.36):0:ytic(1) with boxxyerror title 'Kvorum', \\
        '' using 3:0:(0):3:0:($0+0.36) with boxxyerror title 'etcd', \\
        for [i = 2:3] '' using i:($0+(i-2.5)*0.36):i with labels left offset 0.4,0 font ',12' notitle
      """;

  /// @throws IllegalStateException if a cell lacks the figure of a server
  String script() {
    if (rows.stream().allMatch(row -> row.getFirst().matches("[\\d,]+"))) {
      return STYLE.formatted(380)
          + data(row -> medians(row.get(1)) + " " + medians(row.get(2)) + " " + row.getFirst())
          + LINES.formatted(head.get(0), head.get(1), head.get(2));
    }
    return STYLE.formatted(110 + 46 * rows.size()) + data(row -> medians(row.get(1))) + BARS.formatted(head.get(1));
  }

  private String data(Function<List<String>, String> numbers) {
    return rows.stream()
        .map(row -> "\"" + row.getFirst() + "\" " + numbers.apply(row).replace(",", "") + "\n")
        .collect(Collectors.joining("", "$rows << END\n", "END\n"));
  }

  private static String medians(String cell) {
    Matcher medians = MEDIANS.matcher(cell);
    if (!medians.lookingAt()) {
      throw new IllegalStateException("a chart needs the figures of both servers, not \"" + cell + "\"");
    }
    return medians.group(1) + " " + medians.group(2);
  }
}
