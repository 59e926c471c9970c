package dev.kvorum.ctl;

import dev.kvorum.cli.Input;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.Terminal;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.env.NativeText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The tool and a server of ours, both in this process.
final class Etcdctl implements AutoCloseable {
  private final Kvorum server;
  private final String endpoint;

  /// How a call ended, and what it wrote.
  record Outcome(int status, String out, String err) {}

  /// @param server closed with this
  Etcdctl(Kvorum server) {
    this.server = server;
    this.endpoint = server.listen().getFirst().getAuthority();
  }

  String endpoint() {
    return endpoint;
  }

  /// @param line words between spaces
  Outcome run(String line) {
    return run("", Map.of(), line.split(" "));
  }

  /// @param input what stdin holds
  Outcome runWith(String input, String line) {
    return run(input, Map.of(), line.split(" "));
  }

  /// @param variables beside the one that says where the server is, unless a flag does
  Outcome run(String input, Map<String, String> variables, String... words) {
    return runInto(new ByteArrayOutputStream(), input, variables, words);
  }

  /// @param out its stdout, at which others may look meanwhile
  Outcome runInto(ByteArrayOutputStream out, String input, Map<String, String> variables, String... words) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int status = run(new ByteArrayInputStream(NativeText.encode(input)), out, err, variables, words);
    return new Outcome(status, NativeText.decode(out.toByteArray()), err.toString(StandardCharsets.UTF_8));
  }

  /// Of a call that goes on while others look at its streams.
  int run(
      InputStream in,
      ByteArrayOutputStream out,
      ByteArrayOutputStream err,
      Map<String, String> variables,
      String... words) {
    Map<String, String> all = new HashMap<>(variables);
    if (!List.of(words).contains("--endpoints")) {
      all.putIfAbsent("ETCDCTL_ENDPOINTS", endpoint);
    }
    // The default timeouts are too short for a busy machine. A snapshot has no timeout by default.
    all.put("ETCDCTL_DIAL_TIMEOUT", "30s");
    if (!List.of(words).contains("--command-timeout") && !List.of(words).contains("snapshot")) {
      all.putIfAbsent("ETCDCTL_COMMAND_TIMEOUT", "30s");
    }
    Terminal terminal = new Terminal(new Input(in), new Output(out), new Output(err), all);
    return Main.program().run(new ArrayList<>(List.of(words)), terminal);
  }

  @Override
  public void close() {
    server.close();
  }
}
