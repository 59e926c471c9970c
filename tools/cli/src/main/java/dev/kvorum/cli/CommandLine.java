package dev.kvorum.cli;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads words as cobra and pflag do, and complains as they do: flags stand anywhere, `--` ends them, and the beginning
/// of a command's name will do when no other begins so.
///
/// The command is looked for first. A flag that the commands met so far do not know is taken to have a value then.
final class CommandLine {
  private final Command tool;
  private final Terminal terminal;
  private final List<String> rest;
  private Command command;
  private String path = "";
  private FlagValues flags;

  private CommandLine(Command tool, List<String> words, Terminal terminal) {
    this.tool = tool;
    this.terminal = terminal;
    this.rest = new ArrayList<>(words);
    this.command = tool;
    this.flags = new FlagValues(tool, tool);
  }

  /// Where the first word stands that is no flag, nor one's value; -1 when there is none.
  static int firstWord(Command tool, List<String> words, Terminal terminal) {
    return new CommandLine(tool, words, terminal).nextWord();
  }

  /// @throws UsageException for an unknown command or flag, and for an invalid value
  static Invocation read(Command tool, List<String> words, Terminal terminal) throws UsageException {
    CommandLine line = new CommandLine(tool, words, terminal);
    line.findCommand();
    return line.invocation();
  }

  /// For help and completion: ignores errors in flags.
  ///
  /// @return null when the words name no command
  static @Nullable Invocation readLeniently(Command tool, List<String> words, Terminal terminal) {
    CommandLine line = new CommandLine(tool, words, terminal);
    if (line.find() >= 0 && line.command == tool) {
      return null;
    }
    List<String> plain = new ArrayList<>();
    int dash = -1;
    try {
      dash = line.readFlags(plain);
    } catch (BadValueException unfinished) {
      // what came before it stands
    }
    return new Invocation(tool, line.command, line.path, line.flags, plain, dash, terminal);
  }

  private void findCommand() throws UsageException {
    int next = find();
    if (next >= 0 && command == tool && tool.isParent()) {
      throw new UsageException(
          "unknown command " + GoText.quote(rest.get(next)) + " for \"" + tool.name() + "\""
              + Spelling.commands(rest.get(next), tool),
          "Run '" + tool.name() + " --help' for usage.\n");
    }
  }

  /// Follows the words to the command they name, and takes these away. @return where the next stands; -1 for nowhere
  private int find() {
    while (true) {
      int next = nextWord();
      Command found = next < 0 ? null : command.find(rest.get(next));
      if (found == null) {
        return next;
      }
      rest.remove(next);
      command = found;
      path = path.isEmpty() ? found.name() : path + " " + found.name();
      flags = new FlagValues(tool, command);
    }
  }

  /// Where the first word stands that is neither a flag nor, as far as we know, a flag's value; -1 when there is none.
  private int nextWord() {
    for (int i = 0; i < rest.size(); i++) {
      String word = rest.get(i);
      if (word.equals("--")) {
        return -1;
      }
      if (!word.startsWith("-")) {
        if (!word.isEmpty()) {
          return i;
        }
      } else if (takesNext(word)) {
        i++;
      }
    }
    return -1;
  }

  private boolean takesNext(String word) {
    if (word.indexOf('=') >= 0) {
      return false;
    }
    Flag flag;
    if (word.startsWith("--")) {
      flag = flags.find(word.substring(2));
    } else if (word.length() == 2) {
      flag = flags.find(word.charAt(1));
    } else {
      return false;
    }
    return flag == null || flag.kind() != Flag.Kind.TRUTH;
  }

  private Invocation invocation() throws UsageException {
    List<String> words = new ArrayList<>();
    int dash;
    try {
      dash = readFlags(words);
    } catch (BadValueException e) {
      throw misused(String.valueOf(e.getMessage()));
    }
    checkNoUnknownCommand(words);
    Invocation call = new Invocation(tool, command, path, flags, words, dash, terminal);
    if (!call.asksForHelp()) {
      checkWords(words);
      checkRequired();
    }
    return call;
  }

  private void checkNoUnknownCommand(List<String> words) throws UsageException {
    if (command.isParent() && command.arity() == 0 && !words.isEmpty()) {
      String near = Spelling.commands(words.getFirst(), command);
      throw new UsageException(
          "unknown command " + GoText.quote(words.getFirst()) + " for \"" + tool.name() + " " + path + "\"" + near,
          Help.usage(tool, command, path));
    }
  }

  private void checkWords(List<String> words) throws UsageException {
    if (command.arity() != Command.ANY && words.size() != command.arity()) {
      throw misused("accepts " + command.arity() + " arg(s), received " + words.size());
    }
    for (String word : words) {
      if (!command.choices().isEmpty() && !command.choices().contains(word)) {
        throw misused("invalid argument " + GoText.quote(word) + " for \"" + tool.name() + " " + path + "\"");
      }
    }
  }

  private void checkRequired() throws UsageException {
    String missing = "";
    for (Flag flag : command.flags()) {
      if (flag.isRequired() && !flags.isGiven(flag.name())) {
        missing += (missing.isEmpty() ? "\"" : "\", \"") + flag.name();
      }
    }
    if (!missing.isEmpty()) {
      throw misused("required flag(s) " + missing + "\" not set");
    }
  }

  private UsageException misused(String message) {
    return new UsageException(message, Help.usage(tool, command, path) + Spelling.flags(message, tool, command));
  }

  /// Sorts what is left into flags and `words`. @return how many words came before `--`, or -1
  private int readFlags(List<String> words) throws BadValueException {
    int at = 0;
    while (at < rest.size()) {
      String word = rest.get(at++);
      if (word.length() < 2 || word.charAt(0) != '-') {
        words.add(word);
      } else if (word.equals("--")) {
        int dash = words.size();
        words.addAll(rest.subList(at, rest.size()));
        return dash;
      } else {
        at = word.charAt(1) == '-' ? longFlag(word, at) : letters(word, at);
      }
    }
    return -1;
  }

  /// @param next where the word behind the flag stands; @return where to go on
  private int longFlag(String word, int next) throws BadValueException {
    int equals = word.indexOf('=');
    String name = equals < 0 ? word.substring(2) : word.substring(2, equals);
    if (name.isEmpty() || name.charAt(0) == '-') {
      throw new BadValueException("bad flag syntax: " + word);
    }
    Flag flag = flags.find(name);
    if (flag == null) {
      throw new BadValueException("unknown flag: --" + name);
    }
    if (equals >= 0) {
      flags.set(flag, word.substring(equals + 1));
      return next;
    }
    return setBare(flag, next, "--" + name);
  }

  /// One or more letters, the last of which may have its value at once, as in `-wjson`.
  private int letters(String word, int next) throws BadValueException {
    for (int i = 1; i < word.length(); i++) {
      char letter = word.charAt(i);
      String place = "'" + letter + "' in -" + word.substring(i);
      Flag flag = flags.find(letter);
      if (flag == null) {
        throw new BadValueException("unknown shorthand flag: " + place);
      }
      if (i + 2 < word.length() && word.charAt(i + 1) == '=') {
        flags.set(flag, word.substring(i + 2));
        return next;
      }
      if (flag.kind() != Flag.Kind.TRUTH) {
        if (i + 1 == word.length()) {
          return setBare(flag, next, place);
        }
        flags.set(flag, word.substring(i + 1));
        return next;
      }
      flags.set(flag, "true");
    }
    return next;
  }

  /// A flag without `=`: its value is the next word, unless to be there is enough.
  private int setBare(Flag flag, int next, String place) throws BadValueException {
    if (flag.kind() == Flag.Kind.TRUTH) {
      flags.set(flag, "true");
      return next;
    }
    if (next == rest.size()) {
      throw new BadValueException("flag needs an argument: " + place);
    }
    flags.set(flag, rest.get(next));
    return next + 1;
  }
}
