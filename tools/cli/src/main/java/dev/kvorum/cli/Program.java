package dev.kvorum.cli;

import dev.kvorum.env.ServiceUnit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Objects;

/// Runs a tool: finds the command, runs it, and reports the outcome.
///
/// `help`, `options`, `completion` and what completion scripts ask are answered here, for tools that list them.
public final class Program {
  public static final Command HELP = new Command("help", "[command]", "Shows the help of a command");
  public static final Command COMPLETION =
      new Command("completion", "[bash|zsh|fish|powershell]", "Writes a script that completes commands by Tab")
          .withDetails(CompletionScript.DETAILS)
          .taking(1, "bash", "zsh", "fish", "powershell");
  public static final Command OPTIONS = new Command("options", "", "Lists the flags that every command takes");

  private static final String COMPLETION_REQUEST = "__complete";

  private final Command tool;
  private final Action action;

  /// What the commands of a tool do.
  public interface Action {
    /// @param call of a command that does something; its [Invocation#path] says which
    /// @throws ToolException to end with another status than 0
    /// @throws IOException when a file or stream fails
    void run(Invocation call) throws ToolException, IOException, InterruptedException;
  }

  public Program(Command tool, Action action) {
    this.tool = tool;
    this.action = action;
  }

  /// Reads `words` as a command line of `tool` without running it, for commands that take others as their input.
  ///
  /// @throws ToolException when they make no sense
  public static Invocation read(Command tool, List<String> words, Terminal terminal) throws ToolException {
    return CommandLine.read(tool, words, terminal);
  }

  /// @param words what follows the tool's name
  /// @return the status to exit with
  public int run(List<String> words, Terminal terminal) {
    try {
      int status = ended(words, terminal);
      terminal.out().flush();
      terminal.err().flush();
      return status;
    } catch (UncheckedIOException e) {
      return terminal.reportFailure(Objects.requireNonNull(e.getCause()));
    }
  }

  private int ended(List<String> words, Terminal terminal) {
    String message;
    String advice = "";
    int status;
    try {
      perform(words, terminal);
      return 0;
    } catch (UsageException e) {
      status = e.status();
      message = e.text();
      advice = e.advice();
    } catch (ToolException e) {
      status = e.status();
      message = e.text();
    } catch (IOException e) {
      status = ExitStatus.IO;
      message = String.valueOf(e.getMessage());
    } catch (InvalidPathException e) { // Windows refuses characters such as `?`
      status = ExitStatus.ERROR;
      message = "invalid file name: " + e.getMessage();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      status = ExitStatus.INTERRUPTED;
      message = "interrupted";
    } catch (OutOfMemoryError noThread) { // a full heap ends the JVM by itself
      status = ExitStatus.ERROR;
      message = String.valueOf(noThread.getMessage());
    }
    terminal.out().flush();
    if (!message.isEmpty()) {
      terminal.err().text("Error: ").line(message).text(advice);
      hint(terminal.err(), message);
    }
    return status;
  }

  /// Under systemd, names the settings of the unit that can cause `failure`.
  public static void hint(Output err, String failure) {
    String hint = ServiceUnit.hint(failure);
    if (!hint.isEmpty()) {
      err.text("Hint: ").line(hint);
    }
  }

  private void perform(List<String> words, Terminal terminal) throws ToolException, IOException, InterruptedException {
    int first = CommandLine.firstWord(tool, words, terminal);
    if (first >= 0 && words.get(first).startsWith(COMPLETION_REQUEST)) {
      Completion.answer(tool, words, first, terminal);
      return;
    }
    Invocation call = CommandLine.read(tool, words, terminal);
    if (call.asksForHelp()) {
      call.out().text(Help.of(tool, call.command(), call.path()));
      return;
    }
    switch (call.path()) {
      case "help" -> help(call);
      case "options" -> call.out().text(Help.options(tool));
      case "completion" -> call.out().bytes(CompletionScript.of(tool.name(), call.words().getFirst()));
      default -> action.run(call);
    }
  }

  private void help(Invocation call) {
    Invocation named = CommandLine.readLeniently(tool, call.words(), call.terminal());
    if (named == null) {
      call.err().line("Unknown help topic [`" + String.join(" ", call.words()) + "`]").text(Help.usage(tool, tool, ""));
    } else {
      call.out().text(Help.of(tool, named.command(), named.path()));
    }
  }
}
