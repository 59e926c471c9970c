package dev.kvorum.cli;

import static dev.kvorum.testing.ReferencePage.fact;
import static dev.kvorum.testing.ReferencePage.sentence;

import dev.kvorum.testing.ReferencePage;
import java.util.List;
import java.util.Set;

/// Builds the reference page of a tool, with every command and flag that its help lists.
public final class CommandReference {
  private static final Set<String> EMPTY_DEFAULTS = Set.of("", "0", "0s", "false");

  private final Command tool;
  private final ReferencePage page;

  private CommandReference(Command tool) {
    this.tool = tool;
    page = new ReferencePage(tool.name(), tool.name(), "the definitions behind `" + tool.name() + " --help`");
  }

  /// @param introduction Markdown
  public static ReferencePage of(Command tool, String introduction) {
    CommandReference reference = new CommandReference(tool);
    reference.page.add(introduction);
    reference.addIndex();
    reference.page.add("## Global flags");
    reference.page.add("Every command takes these flags and `--help`. A flag without a default is off, 0 or empty.");
    reference.addFlags(tool.flags());
    tool.commands().forEach(command -> reference.addCommand("##", command.name(), command));
    return reference.page;
  }

  private void addIndex() {
    StringBuilder table = new StringBuilder("| Command | Purpose |\n|---|---|\n");
    for (Command command : tool.commands()) {
      String purpose = sentence(command.summary()).replace("|", "\\|");
      table.append("| [`" + command.name() + "`](#" + command.name() + ") | " + purpose + " |\n");
    }
    page.add(table.toString());
  }

  private void addCommand(String level, String path, Command command) {
    page.add(level + " " + path);
    if (!command.isParent()) {
      addCode(tool.name() + " " + path + " " + command.synopsis());
    }
    for (String paragraph : command.details().strip().replace("@tool@", tool.name()).split("\n\n", -1)) {
      if (paragraph.startsWith(" ")) {
        addCode(paragraph);
      } else {
        page.add(sentence(paragraph));
      }
    }
    addFlags(command.flags());
    command.commands().forEach(child -> addCommand(level + "#", path + " " + child.name(), child));
  }

  private void addCode(String lines) {
    page.add("```text\n" + lines.stripIndent() + "\n```");
  }

  private void addFlags(List<Flag> flags) {
    for (Flag flag : flags) {
      page.addEntry(
          (flag.title() + " " + flag.kind().label()).strip(),
          capitalize(flag.summary()),
          EMPTY_DEFAULTS.contains(flag.fallback()) ? "" : fact("Default", flag.fallback()),
          flag.isRequired() ? "Required." : "");
    }
  }

  /// Leaves a literal value as it is, such as `l` or `name[:password]`.
  private static String capitalize(String text) {
    return text.matches("(a|[a-z]{2,})[ ;].*") ? Character.toUpperCase(text.charAt(0)) + text.substring(1) : text;
  }
}
