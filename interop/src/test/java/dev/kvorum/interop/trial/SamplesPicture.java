package dev.kvorum.interop.trial;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import java.util.Locale;

/// Draws [Samples] as SVG: a chart for each figure, a line for each member, and a mark for each fault.
final class SamplesPicture {
  private static final int COLUMNS = 3;
  private static final int WIDTH = 400;
  private static final int HEIGHT = 200;
  private static final int MARGIN = 60;
  private static final List<String> COLORS = List.of("black", "#0072b2", "#e69f00", "#009e73");

  /// A fault.
  record Mark(double minute, String name) {}

  private final StringBuilder svg = new StringBuilder();

  private SamplesPicture() {}

  static String draw(Samples samples, List<Mark> marks) {
    SamplesPicture picture = new SamplesPicture();
    int rows = Math.ceilDiv(Figure.values().length, COLUMNS);
    picture.add(
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12'>",
        COLUMNS * (WIDTH + MARGIN) + MARGIN, rows * (HEIGHT + MARGIN) + MARGIN);
    picture.add("<rect width='100%%' height='100%%' fill='white'/>");
    for (String member : samples.members()) {
      int number = samples.members().indexOf(member);
      picture.add("<text x='%d' y='20' fill='%s'>%s</text>", MARGIN * (number + 1), COLORS.get(number), member);
    }
    for (Figure figure : Figure.values()) {
      picture.add(
          "<g transform='translate(%d %d)'>",
          MARGIN + figure.ordinal() % COLUMNS * (WIDTH + MARGIN),
          MARGIN + figure.ordinal() / COLUMNS * (HEIGHT + MARGIN));
      picture.chart(figure, samples, marks);
      picture.add("</g>");
    }
    return picture.svg + "</svg>\n";
  }

  private void chart(Figure figure, Samples samples, List<Mark> marks) {
    List<Samples.Sample> all = samples.members().stream().flatMap(member -> samples.of(member).stream()).toList();
    double minutes = all.getLast().minute();
    double top = all.stream().mapToDouble(sample -> sample.get(figure)).max().orElseThrow() * 1.1;
    add("<text y='-8' font-weight='bold'>%s</text>", figure.title);
    for (int i = 0; i <= 4; i++) {
      int y = HEIGHT - HEIGHT * i / 4;
      add("<path d='M0 %d h%d' stroke='#ddd'/>", y, WIDTH);
      add("<text x='-6' y='%d' text-anchor='end'>%.1f</text>", y + 4, top * i / 4);
      add("<text x='%d' y='%d' text-anchor='middle'>%.0f min</text>", WIDTH * i / 4, HEIGHT + 18, minutes * i / 4);
    }
    for (Mark mark : marks) {
      add(
          "<text transform='translate(%.1f %d) rotate(-90)' font-size='8' fill='#999'>%s</text>",
          WIDTH * mark.minute() / minutes, HEIGHT - 2, mark.name());
    }
    for (String member : samples.members().reversed()) {
      add("<polyline fill='none' stroke='%s' points='", COLORS.get(samples.members().indexOf(member)));
      for (Samples.Sample sample : samples.of(member)) {
        add("%.1f,%.1f ", WIDTH * sample.minute() / minutes, HEIGHT * (1 - sample.get(figure) / top));
      }
      add("'/>\n");
    }
  }

  @FormatMethod
  private void add(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments));
  }
}
