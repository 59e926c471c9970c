package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Program;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `watch`: shows changes as they happen, or runs a command for each; with `-i`, of as many ranges as one types.
///
/// Which keys it is about may stand in the environment instead: `ETCDCTL_WATCH_KEY`, `ETCDCTL_WATCH_RANGE_END`.
final class WatchCommand {
  private static final String KEY_VARIABLE = "ETCDCTL_WATCH_KEY";
  private static final String END_VARIABLE = "ETCDCTL_WATCH_RANGE_END";
  private static final Command LINES =
      Command.tool("watch", "", List.of(), new Command.Group("", KeyCommands.watch(), new Command("progress", "", "")));

  private final Invocation call;
  private final Session session;
  private final List<Watcher> watchers = new ArrayList<>();

  private WatchCommand(Invocation call, Session session) {
    this.call = call;
    this.session = session;
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    Map<String, String> variables = call.terminal().variables();
    String end = variables.getOrDefault(END_VARIABLE, "");
    if (variables.getOrDefault(KEY_VARIABLE, "").isEmpty() && !end.isEmpty()) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, KEY_VARIABLE + " is empty but got " + END_VARIABLE + "=" + GoText.quote(end));
    }
    if (call.truth("interactive")) {
      try (Session session = Session.open(call)) {
        new WatchCommand(call, session).readLines();
      }
    }
    List<String> keys = keys(call, call);
    try (Session session = Session.open(call)) {
      new Watcher(session, call, range(call, keys), childCommand(call)).run();
    }
    throw new ToolException(ExitStatus.INTERRUPTED, "watch is canceled by the server");
  }

  /// The key, and the end of a range if one is given.
  ///
  /// @param watch what has flags and words; in a line from stdin, too
  private static List<String> keys(Invocation call, Invocation watch) throws ToolException {
    Map<String, String> variables = call.terminal().variables();
    String key = variables.getOrDefault(KEY_VARIABLE, "");
    List<String> given = watch.wordsBeforeDash();
    if (watch.dash() >= 0 && watch.dash() == watch.words().size()) {
      throw refused("bad number of arguments (found separator --, but no commands)");
    }
    if (key.isEmpty()) {
      if (given.isEmpty()) {
        throw refused("bad number of arguments");
      }
      return given;
    }
    if (!given.isEmpty()) {
      throw refused("bad number of arguments (found conflicting environment key)");
    }
    String end = variables.getOrDefault(END_VARIABLE, "");
    return end.isEmpty() ? List.of(key) : List.of(key, end);
  }

  private static ToolException refused(String why) {
    return new ToolException(ExitStatus.BAD_ARGUMENTS, why);
  }

  private static KeyRange range(Invocation watch, List<String> keys) throws ToolException {
    if (keys.size() == 2 && watch.truth("prefix")) {
      throw refused("`range_end` and `--prefix` are mutually exclusive");
    }
    return KeyRange.of(keys, watch.truth("prefix"));
  }

  /// What to run for each event; nothing when there is no `--`.
  private static List<String> childCommand(Invocation watch) {
    return watch.dash() < 0 ? List.of() : watch.words().subList(watch.dash(), watch.words().size());
  }

  private void readLines() throws ToolException, IOException {
    while (true) {
      String line = call.terminal().in().line();
      if (line == null) {
        throw new ToolException(ExitStatus.INVALID_INPUT, "error reading watch request line: EOF");
      }
      String complaint = obey(line);
      if (!complaint.isEmpty()) {
        call.err().line("Invalid command" + complaint);
        call.err().flush();
      }
    }
  }

  /// @return the error in `line`, if it is not fatal
  private String obey(String line) throws ToolException {
    List<String> words = QuotedWords.of(line);
    if (words.isEmpty()) {
      return ": " + line + " (watch and progress supported)";
    }
    switch (words.getFirst()) {
      case "watch" -> {
        if (words.size() < 2 && call.terminal().variables().getOrDefault(KEY_VARIABLE, "").isEmpty()) {
          return " " + line + " (command type or key is not provided)";
        }
        return watch(line, words);
      }
      case "progress" -> {
        watchers.forEach(Watcher::askForProgress);
        return "";
      }
      default -> {
        return " " + line + " (only support watch)";
      }
    }
  }

  private String watch(String line, List<String> words) throws ToolException {
    Invocation watch;
    try {
      watch = Program.read(LINES, words, call.terminal());
    } catch (ToolException e) {
      throw refused(e.text());
    }
    List<String> keys = keys(call, watch);
    KeyRange range;
    try {
      range = range(watch, keys);
    } catch (ToolException e) {
      return " " + line + " (" + e.text() + ")";
    }
    Watcher watcher = new Watcher(session, watch, range, childCommand(watch));
    watchers.add(watcher);
    Thread thread = new Thread(() -> runOrEnd(watcher), "watch " + watchers.size());
    thread.setDaemon(true);
    thread.start();
    return "";
  }

  /// The other thread blocks on stdin and cannot be interrupted, so a fatal watch error ends the process here.
  private void runOrEnd(Watcher watcher) {
    int status = new Program(call.tool(), none -> watcher.run()).run(List.of("watch"), call.terminal());
    if (status != 0) {
      System.exit(status);
    }
  }
}
