package dev.kvorum.ctl;

import dev.kvorum.cli.Terminal;
import dev.kvorum.env.NativeText;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;

/// Redraws the terminal. No mode stays switched on between two frames, so a signal needs no clean-up.
final class Screen {
  private static final int DEFAULT_ROWS = 24;
  private static final String HOME = "\033[H";
  private static final String ERASE_LINE = "\033[K";
  private static final String ERASE_BELOW = "\033[J";
  private static final String WRAP_OFF = "\033[?7l";
  private static final String WRAP_ON = "\033[?7h";

  private Screen() {}

  static boolean isAvailable(Terminal terminal) {
    return terminal.showsOutput() && !"dumb".equals(terminal.variables().get("TERM"));
  }

  static int rows() {
    ProcessBuilder stty =
        new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty")).redirectError(Redirect.DISCARD);
    try (InputStream size = stty.start().getInputStream()) {
      int rows = Integer.parseInt(NativeText.decode(size.readAllBytes()).split(" ", -1)[0]);
      return rows > 0 ? rows : DEFAULT_ROWS;
    } catch (IOException | NumberFormatException e) {
      return DEFAULT_ROWS;
    }
  }

  /// What replaces the screen with as much of `text` as fits.
  static String frame(String text, int rows) {
    StringBuilder frame = new StringBuilder(HOME + WRAP_OFF);
    text.lines().limit(rows - 1).forEach(line -> frame.append(ERASE_LINE).append(line).append('\n'));
    return frame.append(ERASE_BELOW + WRAP_ON).toString();
  }
}
