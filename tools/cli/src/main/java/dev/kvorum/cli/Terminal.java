package dev.kvorum.cli;

import dev.kvorum.env.Linux;
import dev.kvorum.env.NativeText;
import dev.kvorum.env.Platform;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The context of a running tool: its three streams and its environment variables, as [NativeText].
public final class Terminal {
  private static final int SIGPIPE = 13;
  private static final String STDOUT = "/proc/self/fd/1";
  private static final String STDERR = "/proc/self/fd/2";

  private final Input in;
  private final Output out;
  private final Output err;
  private final boolean isOfProcess;
  private @Nullable Map<String, String> variables;

  /// @param variables null for this process's environment, which is read on demand
  public Terminal(Input in, Output out, Output err, @Nullable Map<String, String> variables) {
    this(in, out, err, false, variables);
  }

  private Terminal(
      Input in, Output out, Output err, boolean isOfProcess, @Nullable Map<String, String> variables) {
    this.in = in;
    this.out = out;
    this.err = err;
    this.isOfProcess = isOfProcess;
    this.variables = variables;
  }

  /// That of this process. The JDK's own streams would write in the locale's encoding, which may not know all bytes.
  public static Terminal ofProcess() {
    return new Terminal(
        new Input(new FileInputStream(FileDescriptor.in)),
        new Output(StandardOutput.stdout()),
        new Output(StandardOutput.stderr()),
        true,
        null);
  }

  public Input in() {
    return in;
  }

  public Output out() {
    return out;
  }

  public Output err() {
    return err;
  }

  /// Whether [#err] is a terminal, and not a file or a pipe.
  public boolean showsErrors() {
    return isTerminal(STDERR);
  }

  /// Whether [#out] is a terminal.
  public boolean showsOutput() {
    return isTerminal(STDOUT);
  }

  private boolean isTerminal(String descriptor) {
    if (!isOfProcess) {
      return false;
    }
    try {
      String device = Files.readSymbolicLink(Path.of(descriptor)).toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty") || device.equals("/dev/console");
    } catch (IOException e) {
      // The JDK has a console if stdin and stdout are a terminal. That of Windows may not know escape sequences.
      return descriptor.equals(STDOUT) && !Platform.IS_WINDOWS && System.console() != null;
    }
  }

  /// Reports a failed write and returns the exit status. A broken pipe kills the process by SIGPIPE instead.
  int reportFailure(IOException failure) {
    if (StandardOutput.isBrokenPipe(failure)) {
      if (isOfProcess) {
        Linux.find().ifPresent(linux -> linux.dieOf(SIGPIPE));
      }
      return ExitStatus.BROKEN_PIPE;
    }
    try {
      err.line("Error: " + failure.getMessage()).flush();
    } catch (UncheckedIOException stderrFailed) {
      // only the exit status is left
    }
    return ExitStatus.IO;
  }

  public Map<String, String> variables() {
    if (variables == null) {
      variables = NativeText.variables();
    }
    return variables;
  }
}
