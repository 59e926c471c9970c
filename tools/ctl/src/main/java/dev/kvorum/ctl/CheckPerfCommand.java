package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.util.Locale;

/// `check perf`: writes at a steady pace for a minute, and judges whether the cluster keeps up.
final class CheckPerfCommand {
  private static final int SECONDS = 60;
  private static final int KEY_BYTES = 256;
  private static final int VALUE_BYTES = 1024;

  private static final double THROUGHPUT_MIN = 0.9;
  private static final double SLOWEST_SECONDS_MAX = 0.5;
  private static final double DEVIATION_SECONDS_MAX = 0.1;

  private CheckPerfCommand() {}

  /// @param rate of writes in a second
  private record Model(int rate, int clients) {
    static Model of(String load) throws ToolException {
      return switch (load) {
        case "s", "small" -> new Model(150, 50);
        case "m", "medium" -> new Model(1_000, 200);
        case "l", "large" -> new Model(8_000, 500);
        case "xl", "xLarge" -> new Model(15_000, 1_000);
        default -> throw new ToolException(ExitStatus.BAD_FEATURE, "unknown load option " + load);
      };
    }
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    Model model = Model.of(call.text("load"));
    try (Session session = Session.open(call);
        Interruption _ = Interruption.reachesThisThread()) {
      TrialKeys keys = new TrialKeys(call, session);
      keys.requireNone("'");
      WriteLoad load = new WriteLoad(call.terminal(), session, keys.prefix(), KEY_BYTES, VALUE_BYTES);
      boolean isWhole = load.run(model.clients(), (long) model.rate() * SECONDS, 1_000_000_000L / model.rate());
      keys.remove();
      if (!isWhole) {
        throw new ToolException(ExitStatus.ERROR, "context canceled");
      }
      judge(call.out(), load, model.rate());
    }
  }

  private static void judge(Output out, WriteLoad load, int rate) throws ToolException {
    boolean isGood = !load.tellFailures(out);
    int perSecond = (int) load.perSecond() + 1;
    if (load.perSecond() / rate <= THROUGHPUT_MIN) {
      out.line("FAIL: Throughput too low: " + perSecond + " writes/s");
      isGood = false;
    } else {
      out.line("PASS: Throughput is " + perSecond + " writes/s");
    }
    String slowest = seconds(load.slowestSeconds());
    if (load.slowestSeconds() > SLOWEST_SECONDS_MAX) {
      out.line("Slowest request took too long: " + slowest);
      isGood = false;
    } else {
      out.line("PASS: Slowest request took " + slowest);
    }
    String deviation = seconds(load.deviationSeconds());
    if (load.deviationSeconds() > DEVIATION_SECONDS_MAX) {
      out.line("Stddev too high: " + deviation);
      isGood = false;
    } else {
      out.line("PASS: Stddev is " + deviation);
    }
    out.line(isGood ? "PASS" : "FAIL");
    if (!isGood) {
      throw new ToolException(ExitStatus.ERROR, "");
    }
  }

  private static String seconds(double value) {
    return String.format(Locale.ROOT, "%fs", value);
  }
}
