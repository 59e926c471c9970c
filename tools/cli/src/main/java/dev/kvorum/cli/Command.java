package dev.kvorum.cli;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A command as its users see it: how it is called and what it does; the tool itself is one, too. What it does is done
/// by [Program.Action].
///
/// @param name the word that calls it
/// @param synopsis what may follow the name, such as `[options] <key> [range_end]`
/// @param summary one line
/// @param details what `--help` says instead of the summary
/// @param flags its own; those of the tool go with every command
/// @param groups its commands; empty when it does something itself
/// @param arity how many words it takes, or [#ANY]
/// @param choices all that may be a word of it; empty when everything may
public record Command(
    String name,
    String synopsis,
    String summary,
    String details,
    List<Flag> flags,
    List<Group> groups,
    int arity,
    List<String> choices) {
  public static final int ANY = -1;

  /// `--help` of every command.
  static final Flag HELP_FLAG = Flag.truth("help", "shows this help").withLetter('h');

  /// Commands under one heading.
  public record Group(String title, List<Command> commands, boolean allowsAbbreviations) {
    public Group(String title, Command... commands) {
      this(title, List.of(commands), true);
    }

    /// Commands that only their full names call, so that the abbreviations of etcd's commands stay unambiguous.
    public static Group unabbreviated(String title, Command... commands) {
      return new Group(title, List.of(commands), false);
    }

    /// Commands that only their full names call. Help and completion do not list them.
    public static Group hidden(Command... commands) {
      return unabbreviated("", commands);
    }

    boolean isHidden() {
      return title.isEmpty();
    }
  }

  /// A command that does something.
  public Command(String name, String synopsis, String summary, Flag... flags) {
    this(name, synopsis, summary, summary, List.of(flags), List.of(), ANY, List.of());
  }

  /// A command of which only its own commands do something.
  public static Command parent(String name, String summary, Command... commands) {
    return tool(name, summary, List.of(), new Group("Available Commands:", commands));
  }

  /// @param flags which every command takes
  public static Command tool(String name, String summary, List<Flag> flags, Group... groups) {
    return new Command(name, "", summary, summary, flags, List.of(groups), ANY, List.of());
  }

  /// Flags that may also stand before the names of its commands, which have them, too.
  public Command withFlags(Flag... own) {
    return new Command(name, synopsis, summary, details, List.of(own), groups, arity, choices);
  }

  public Command withDetails(String text) {
    return new Command(name, synopsis, summary, text, flags, groups, arity, choices);
  }

  /// @param words how many it takes
  /// @param allowed what each of them may be; nothing when that is open
  public Command taking(int words, String... allowed) {
    return new Command(name, synopsis, summary, details, flags, groups, words, List.of(allowed));
  }

  /// For a parent that etcd's tools lack. Their parents answer an unknown word with the help, and succeed.
  public Command refusingUnknownWords() {
    return taking(0);
  }

  boolean isParent() {
    return !groups.isEmpty();
  }

  /// Of all groups that are not hidden, in their order.
  List<Command> commands() {
    List<Command> all = new ArrayList<>();
    for (Group group : groups) {
      if (!group.isHidden()) {
        all.addAll(group.commands());
      }
    }
    return all;
  }

  /// The command of this name, or the only one whose name begins so; null when there is none.
  @Nullable Command find(String word) {
    Command byPrefix = null;
    int matches = 0;
    for (Group group : groups) {
      for (Command command : group.commands()) {
        if (command.name.equals(word)) {
          return command;
        }
        if (command.name.startsWith(word) && group.allowsAbbreviations()) {
          byPrefix = command;
          matches++;
        }
      }
    }
    return matches == 1 ? byPrefix : null;
  }
}
