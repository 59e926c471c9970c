package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Terminal;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Platform;
import java.io.Console;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;

/// Asks for a password, which the terminal does not show while it is typed.
///
/// The JDK's console is there only when both input and output are a terminal, and `etcdctl get k --user ann | jq` must
/// not show it either. So `stty` is told what Go's own prompt tells it; where the input is no terminal it does nothing.
final class PasswordPrompt {
  private PasswordPrompt() {}

  /// @param prompt such as `Password: `
  /// @throws ToolException also where there is no `stty`
  static String ask(Terminal terminal, String prompt) throws ToolException {
    if (Platform.IS_WINDOWS) {
      return askConsole(prompt);
    }
    terminal.out().text(prompt).flush();
    try (Interruption _ = Interruption.delayedBy(PasswordPrompt::showAgain)) { // restores the echo after Ctrl-C
      return askHidden(terminal);
    } catch (IOException e) {
      throw new ToolException(ExitStatus.ERROR, String.valueOf(e.getMessage()));
    } finally {
      terminal.out().line("").flush();
    }
  }

  /// Windows has no `stty`.
  private static String askConsole(String prompt) throws ToolException {
    Console console = System.console();
    if (console == null) {
      throw new ToolException(
          ExitStatus.ERROR,
          "on Windows, the password prompt needs a console for both input and output; give the password in a flag, "
              + "such as --user NAME:PASSWORD, or in ETCDCTL_PASSWORD");
    }
    char[] password = console.readPassword("%s", prompt);
    return password == null ? "" : new String(password).strip();
  }

  private static String askHidden(Terminal terminal) throws IOException {
    try {
      stty("-echo");
      return terminal.in().lineOrRest().strip();
    } finally {
      showAgain();
    }
  }

  private static void showAgain() {
    try {
      stty("echo");
    } catch (IOException e) {
      // then it could not be hidden either
    }
  }

  private static void stty(String setting) throws IOException {
    Process stty =
        new ProcessBuilder("stty", setting)
            .redirectInput(Redirect.INHERIT)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD)
            .start();
    try {
      stty.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
