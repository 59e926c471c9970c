package dev.kvorum.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Writes what `--help` says.
///
/// The flags that go with every command are many: a tool that lists them by its command `options` shows them there
/// alone.
final class Help {
  private static final int NAME_WIDTH_MIN = 11;

  private Help() {}

  /// @param path as in [Invocation]
  static String of(Command tool, Command command, String path) {
    String text = command.details().strip().replace("@tool@", tool.name()) + "\n\n" + usage(tool, command, path);
    return !hasOptions(tool)
        ? text
        : text + "Use \"" + tool.name()
            + " options\" for a list of global command-line options (applies to all commands).\n";
  }

  private static boolean hasOptions(Command tool) {
    return tool.commands().contains(Program.OPTIONS);
  }

  static String usage(Command tool, Command command, String path) {
    String name = path.isEmpty() ? tool.name() : tool.name() + " " + path;
    StringBuilder text = new StringBuilder("Usage:\n  ").append(name);
    if (command.isParent()) {
      text.append(" [command]");
    } else if (!command.synopsis().isEmpty()) {
      text.append(' ').append(command.synopsis());
    }
    text.append('\n');
    for (Command.Group group : command.groups()) {
      if (!group.isHidden()) {
        text.append('\n').append(group.title()).append('\n');
        commands(text, group.commands());
      }
    }
    if (command != tool || !hasOptions(tool)) {
      List<Flag> own = new ArrayList<>(command == tool ? List.of() : command.flags());
      own.add(Command.HELP_FLAG);
      flags(text.append("\nFlags:\n"), own);
    }
    if (!tool.flags().isEmpty() && !hasOptions(tool)) {
      flags(text.append("\nGlobal Flags:\n"), tool.flags());
    }
    if (command.isParent()) {
      text.append("\nUse \"").append(name).append(" [command] --help\" for more information about a command.\n");
    }
    return text.toString();
  }

  /// What `options` says.
  static String options(Command tool) {
    StringBuilder text = new StringBuilder("The following options can be passed to any command:\n\n");
    flags(text, tool.flags());
    return text.toString();
  }

  private static void commands(StringBuilder text, List<Command> commands) {
    List<Command> sorted = new ArrayList<>(commands);
    sorted.sort(Comparator.comparing(Command::name));
    int width = NAME_WIDTH_MIN;
    for (Command command : sorted) {
      width = Math.max(width, command.name().length());
    }
    for (Command command : sorted) {
      text.append("  ").append(command.name()).repeat(" ", width - command.name().length());
      text.append(' ').append(command.summary()).append('\n');
    }
  }

  private static void flags(StringBuilder text, List<Flag> flags) {
    List<Flag> sorted = new ArrayList<>(flags);
    sorted.sort(Comparator.comparing(Flag::name));
    int width = 0;
    for (Flag flag : sorted) {
      width = Math.max(width, left(flag).length());
    }
    for (Flag flag : sorted) {
      String left = left(flag);
      text.append(left).repeat(" ", width - left.length() + 3);
      text.append(flag.summary()).append(fallback(flag)).append('\n');
    }
  }

  private static String left(Flag flag) {
    String value = flag.kind().label().isEmpty() ? "" : " " + flag.kind().label();
    return (flag.letter() == 0 ? "      " : "  ") + flag.title() + value;
  }

  private static String fallback(Flag flag) {
    return switch (flag.fallback()) {
      case "", "0", "0s", "false" -> "";
      default ->
          switch (flag.kind()) {
            case TEXT -> " (default " + GoText.quote(flag.fallback()) + ")";
            case TEXTS -> " (default [" + flag.fallback() + "])";
            default -> " (default " + flag.fallback() + ")";
          };
    };
  }
}
