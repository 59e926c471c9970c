package dev.kvorum.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Answers what completion scripts ask by the hidden command `__complete WORDS…`: what may stand for the last word.
///
/// Scripts made by etcd's own tool understand the answer: a candidate a line, a tab and what it is about; at last `:0`,
/// or `:4` when file names make no sense there. `__completeNoDesc` leaves out the explanations.
final class Completion {
  private static final int FILES_TOO = 0;
  private static final int NO_FILES = 4;

  private final Command tool;
  private final Terminal terminal;
  private final String typed;
  private final List<String> before;
  private final boolean isExplained;

  /// @param words up to the one that is being typed
  private Completion(Command tool, Terminal terminal, List<String> words, boolean isExplained) {
    this.tool = tool;
    this.terminal = terminal;
    this.typed = words.getLast();
    this.before = words.subList(0, words.size() - 1);
    this.isExplained = isExplained;
  }

  /// @param at where the name of the hidden command stands among `words`
  static void answer(Command tool, List<String> words, int at, Terminal terminal) throws UsageException {
    List<String> rest = new ArrayList<>(words);
    boolean isExplained = rest.remove(at).equals("__complete");
    if (rest.isEmpty()) {
      throw new UsageException("requires at least 1 arg(s), only received 0", "");
    }
    int directive = new Completion(tool, terminal, rest, isExplained).candidates();
    terminal.out().text(":").line(Integer.toString(directive));
    terminal.err().text("Completion ended with directive: ShellCompDirective");
    terminal.err().line(directive == NO_FILES ? "NoFileComp" : "Default");
  }

  private int candidates() {
    Invocation call = CommandLine.readLeniently(tool, before, terminal);
    if (call == null) {
      return FILES_TOO;
    }
    Flag unfinished = unfinishedFlag(call.flags());
    if (unfinished != null) {
      // all of them: what is typed may have = before it, and shells see for themselves what fits
      unfinished.choices().forEach(terminal.out()::line);
      return FILES_TOO;
    }
    if (call.flags().isGiven(Command.HELP_FLAG.name())) {
      return NO_FILES;
    }
    if (typed.startsWith("-") && call.dash() < 0) {
      flags(call);
      return NO_FILES;
    }
    return call.path().equals("help") ? helpTopics(call) : words(call);
  }

  /// The flag whose value is being typed; null when it is something else.
  private @Nullable Flag unfinishedFlag(FlagValues flags) {
    int equals = typed.startsWith("-") ? typed.indexOf('=') : -1;
    String last = before.isEmpty() ? "" : before.getLast();
    String name;
    if (equals > 1) {
      name = typed.substring(0, equals);
    } else if (!typed.startsWith("-") && last.length() > 1 && last.startsWith("-") && last.indexOf('=') < 0) {
      name = last;
    } else {
      return null;
    }
    Flag flag = name.startsWith("--") ? flags.find(name.substring(2)) : flags.find(name.charAt(name.length() - 1));
    return flag == null || flag.kind() == Flag.Kind.TRUTH ? null : flag;
  }

  /// Those of the command, and of the tool unless it has another place to list them.
  private void flags(Invocation call) {
    List<Flag> open = new ArrayList<>();
    if (!tool.commands().contains(Program.OPTIONS)) {
      open.addAll(tool.flags());
    }
    if (call.command() != tool) {
      open.addAll(call.command().flags());
      open.add(Command.HELP_FLAG);
    }
    open.removeIf(flag -> flag.kind() != Flag.Kind.TEXTS && call.flags().isGiven(flag.name()));
    if (open.stream().anyMatch(Flag::isRequired)) {
      open.removeIf(flag -> !flag.isRequired());
    }
    open.sort(Comparator.comparing(Flag::name));
    for (Flag flag : open) {
      offer("--" + flag.name(), flag.summary());
      if (flag.letter() != 0) {
        offer("-" + flag.letter(), flag.summary());
      }
    }
  }

  private int words(Invocation call) {
    Command command = call.command();
    if (!call.words().isEmpty()) {
      return FILES_TOO;
    }
    commandsOf(command);
    for (Flag flag : command.flags()) {
      if (flag.isRequired() && !call.flags().isGiven(flag.name())) {
        offer("--" + flag.name(), flag.summary());
      }
    }
    command.choices().forEach(choice -> offer(choice, ""));
    return command.isParent() || !command.choices().isEmpty() ? NO_FILES : FILES_TOO;
  }

  private int helpTopics(Invocation call) {
    Invocation topic = CommandLine.readLeniently(tool, call.words(), terminal);
    if (topic != null) {
      commandsOf(topic.command());
    }
    return NO_FILES;
  }

  private void commandsOf(Command command) {
    List<Command> sorted = command.commands();
    sorted.sort(Comparator.comparing(Command::name));
    sorted.forEach(each -> offer(each.name(), each.summary()));
  }

  private void offer(String candidate, String about) {
    if (candidate.startsWith(typed)) {
      terminal.out().line(isExplained && !about.isEmpty() ? candidate + "\t" + about : candidate);
    }
  }
}
