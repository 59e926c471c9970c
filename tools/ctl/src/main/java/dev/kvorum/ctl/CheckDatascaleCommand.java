package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// `check datascale`: tells how much more memory the server takes once it holds many keys.
final class CheckDatascaleCommand {
  private static final int KEY_BYTES = 512;
  private static final int VALUE_BYTES = 512;
  private static final String METRIC = "process_resident_memory_bytes ";
  private static final int PATIENCE_MILLIS = 30_000;
  private static final double MEBIBYTE = 1 << 20;

  private CheckDatascaleCommand() {}

  private record Model(int keys, int clients) {
    static Model of(String load) throws ToolException {
      return switch (load) {
        case "s", "small" -> new Model(10_000, 50);
        case "m", "medium" -> new Model(100_000, 200);
        case "l", "large" -> new Model(1_000_000, 500);
        case "xl", "xLarge" -> new Model(3_000_000, 1_000);
        default -> throw new ToolException(ExitStatus.BAD_FEATURE, "unknown load option " + load);
      };
    }
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    Model model = Model.of(call.text("load"));
    Output out = call.out();
    try (Session session = Session.open(call);
        Interruption _ = Interruption.reachesThisThread()) {
      TrialKeys keys = new TrialKeys(call, session);
      keys.requireNone("");
      String endpoint = session.endpoints().getFirst();
      double before = memoryBytes(out, endpoint, "before");
      out.line(
              "Start data scale check for work load [" + model.keys() + " key-value pairs, "
                  + (KEY_BYTES + VALUE_BYTES) + " bytes per key-value, " + model.clients() + " concurrent clients].")
          .flush();
      WriteLoad load = new WriteLoad(call.terminal(), session, keys.prefix(), KEY_BYTES, VALUE_BYTES);
      boolean isWhole = load.run(model.clients(), model.keys(), 0);
      double after = isWhole ? memoryBytes(out, endpoint, "after") : 0;
      keys.remove();
      if (!isWhole) {
        throw new ToolException(ExitStatus.ERROR, "context canceled");
      }
      if (load.tellFailures(out)) {
        throw new ToolException(ExitStatus.ERROR, "");
      }
      String used = String.format(Locale.ROOT, "%.2f", (after - before) / MEBIBYTE);
      out.line("PASS: Approximate system memory used : " + used + " MB.");
    }
  }

  /// What the server's own metrics say.
  ///
  /// @param when in relation to the writes
  private static double memoryBytes(Output out, String endpoint, String when) throws ToolException {
    String page = (endpoint.contains("://") ? endpoint : "http://" + endpoint) + "/metrics";
    try {
      URLConnection connection = URI.create(page).toURL().openConnection();
      connection.setConnectTimeout(PATIENCE_MILLIS);
      connection.setReadTimeout(PATIENCE_MILLIS);
      try (BufferedReader lines =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          if (line.startsWith(METRIC)) {
            return Double.parseDouble(line.substring(METRIC.length()));
          }
        }
      } finally {
        if (connection instanceof HttpURLConnection http) {
          http.disconnect();
        }
      }
      out.line("could not find: " + METRIC.strip());
    } catch (IOException | IllegalArgumentException e) {
      out.line("fetch error: " + e.getMessage());
    }
    out.line("FAIL: Could not read process_resident_memory_bytes " + when + " the put operations.");
    throw new ToolException(ExitStatus.ERROR, "");
  }
}
