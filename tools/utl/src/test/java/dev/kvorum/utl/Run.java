package dev.kvorum.utl;

import dev.kvorum.cli.Input;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.Program;
import dev.kvorum.cli.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// One call of the tool in this process, and what came of it; lines of the log go to the test's own stderr.
record Run(int status, String out, String err) {
  static Run of(Object... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(new Input(InputStream.nullInputStream()), new Output(out), new Output(err), Map.of());
    List<String> texts = java.util.Arrays.stream(words).map(Object::toString).toList();
    int status = new Program(Commands.TOOL, Etcdutl::run).run(texts, terminal);
    return new Run(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
