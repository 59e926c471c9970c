package dev.kvorum.bench.measure;

import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.TimedWrites;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// What one round on one server came to: named figures, and how puts fared beside each piece of work.
public final class Figures {
  /// Of all figures less is better, unless the unit is per second.
  record Figure(String unit, double value) {}

  /// Puts during one piece of work.
  ///
  /// @param seconds the work took
  /// @param cpuSeconds the server took meanwhile, for the puts, too
  /// @param toIdle p99 of the puts, as a multiple of theirs with no work beside
  record During(double seconds, double cpuSeconds, Tally puts, double toIdle) {}

  private static final String HEAD = "| figure | ours / other |\n|---|---|\n";

  private final Map<String, Figure> figures = new LinkedHashMap<>();
  private final Map<String, During> during = new LinkedHashMap<>();

  public void add(String name, String unit, double value) {
    figures.put(name, new Figure(unit, value));
    System.out.printf(Locale.ROOT, "    %-44s %,12.2f %s%n", name, value, unit);
  }

  public void add(String name, During puts) {
    during.put(name, puts);
    Tally tally = puts.puts();
    System.out.printf(
        Locale.ROOT,
        "    %-34s %7.2f s  %6.2f CPU-s  puts %,8d  p50 %8.3f  p99 %9.3f  p99.9 %9.3f  longest %9.1f ms"
            + "  p99 to idle %.2f%s%n",
        name, puts.seconds(), puts.cpuSeconds(), tally.answered(), tally.millisAt(50), tally.millisAt(99),
        tally.millisAt(99.9), tally.millisAt(100), puts.toIdle(),
        tally.refused() + tally.unanswered() == 0
            ? ""
            : String.format("  refused %s, unanswered %d: %s", tally.refusedByStatus(), tally.unanswered(), tally.firstError()));
  }

  /// Runs `work`, and adds the writes that were due meanwhile under `name`.
  ///
  /// @param server whose CPU time counts
  /// @param idle the p99 without work; 0 where that is not known
  /// @param answerLimit after the work. A later answer counts as none
  /// @return the p99 of these writes, in milliseconds
  public double during(TimedWrites writes, Node server, String name, double idle, Duration answerLimit, Work work)
      throws IOException, InterruptedException {
    double cpu = server.cpuSeconds();
    Tally due = writes.count();
    long begun = System.nanoTime();
    work.run();
    double seconds = (System.nanoTime() - begun) / 1e9;
    cpu = server.cpuSeconds() - cpu;
    writes.count();
    long deadline = System.nanoTime() + answerLimit.toNanos();
    Await.until(
        () -> "the writes are answered",
        MeasuredCluster.WORK_LIMIT,
        () -> due.unanswered() == 0 || !writes.failure().isEmpty() || System.nanoTime() - deadline > 0);
    if (!writes.failure().isEmpty()) {
      throw new IOException("the writes ended: " + writes.failure());
    }
    double p99 = due.millisAt(99);
    add(name, new During(seconds, cpu, due, idle == 0 ? 1 : p99 / idle));
    return p99;
  }

  /// Prints the times as a table of one row.
  ///
  /// @return whether the longest time meets the target
  public static boolean printLongest(String what, double[] seconds, int targetSeconds) {
    boolean isMet = Arrays.stream(seconds).allMatch(time -> time <= targetSeconds);
    System.out.printf(
        "%n%s| %s, s | %s |%n%ntarget %d s: %s%n%n",
        HEAD, what, Cell.of(seconds, new double[0]), targetSeconds, isMet ? "met" : "MISSED");
    return isMet;
  }

  /// Both tables in Markdown, with a [Cell] for each figure.
  static String tables(List<Figures> ours, List<Figures> other) {
    StringBuilder out = new StringBuilder(HEAD);
    for (String name : names(ours, other, f -> f.figures)) {
      String unit = unit(ours, other, name);
      out.append("| ").append(name).append(", ").append(unit);
      ToDoubleFunction<Figures> value = f -> f.figures.containsKey(name) ? f.figures.get(name).value() : Double.NaN;
      out.append(" | ").append(Cell.of(ours, other, value)).append(" |\n");
    }
    List<String> works = names(ours, other, f -> f.during);
    if (!works.isEmpty()) {
      out.append("\n| puts during | work s | CPU-s, puts too | p50 ms | p99 ms | p99.9 ms | longest ms | p99 to idle | refused |\n");
      out.append("|---|---|---|---|---|---|---|---|---|\n");
      for (String name : works) {
        out.append("| ").append(name);
        cell(out, ours, other, name, During::seconds);
        cell(out, ours, other, name, During::cpuSeconds);
        cell(out, ours, other, name, d -> d.puts().millisAt(50));
        cell(out, ours, other, name, d -> d.puts().millisAt(99));
        cell(out, ours, other, name, d -> d.puts().millisAt(99.9));
        cell(out, ours, other, name, d -> d.puts().millisAt(100));
        cell(out, ours, other, name, During::toIdle);
        cell(out, ours, other, name, d -> d.puts().refused() + d.puts().unanswered());
        out.append(" |\n");
      }
    }
    return out.toString();
  }

  private static List<String> names(List<Figures> ours, List<Figures> other, Function<Figures, Map<String, ?>> of) {
    return Stream.concat(ours.stream(), other.stream()).flatMap(f -> of.apply(f).keySet().stream()).distinct().toList();
  }

  private static String unit(List<Figures> ours, List<Figures> other, String name) {
    return Stream.concat(ours.stream(), other.stream())
        .flatMap(f -> Stream.ofNullable(f.figures.get(name)))
        .findFirst()
        .orElseThrow()
        .unit();
  }

  private static void cell(
      StringBuilder out, List<Figures> ours, List<Figures> other, String name, ToDoubleFunction<During> figure) {
    ToDoubleFunction<Figures> value =
        f -> f.during.containsKey(name) ? figure.applyAsDouble(f.during.get(name)) : Double.NaN;
    out.append(" | ").append(Cell.of(ours, other, value));
  }
}
