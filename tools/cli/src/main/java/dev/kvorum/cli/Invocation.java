package dev.kvorum.cli;

import java.util.List;

/// A parsed command line of a tool.
///
/// @param path the command's names below the tool's, such as `lease grant`; empty for the tool itself
/// @param words what is neither the command's name nor a flag
/// @param dash how many of `words` came before `--`; -1 when there was none
public record Invocation(
    Command tool,
    Command command,
    String path,
    FlagValues flags,
    List<String> words,
    int dash,
    Terminal terminal) {

  public Output out() {
    return terminal.out();
  }

  public Output err() {
    return terminal.err();
  }

  /// Whether the user wants to know about the command instead.
  public boolean asksForHelp() {
    return command.isParent() || truth(Command.HELP_FLAG.name());
  }

  /// Those of [#words] that came before `--`, if there was one.
  public List<String> wordsBeforeDash() {
    return dash < 0 ? words : words.subList(0, dash);
  }

  public boolean truth(String flag) {
    return flags.truth(flag);
  }

  public long number(String flag) {
    return flags.number(flag);
  }

  public String text(String flag) {
    return flags.text(flag);
  }
}
