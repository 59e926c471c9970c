package dev.kvorum.server.config;

import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.CommandLine.Bad;
import dev.kvorum.server.config.CommandLine.Flags;
import dev.kvorum.server.config.CommandLine.Help;
import java.util.ArrayList;
import java.util.List;

/// Reads the command line of a service beside the member: `etcd NAME start FLAGS…`. As with cobra, flags may also
/// precede `start`.
record ServiceCommand(String name, FlagTable flags) {
  /// Builds a start request from the flags.
  @FunctionalInterface
  interface Start {
    StartRequest with(ConfigValues values) throws ValueException;
  }

  /// @param words behind the service's name
  StartRequest read(List<String> words, Start start) {
    int command = commandIndex(words);
    if (command < 0) {
      return words.isEmpty() ? explain() : readFlags(words, values -> refuse("the command \"start\" is missing"));
    }
    String word = words.get(command);
    if (word.equals("help")) {
      return explain();
    }
    if (!word.equals("start")) {
      return refuse("unknown command " + GoQuote.of(word) + " for \"etcd " + name + "\"");
    }
    List<String> rest = new ArrayList<>(words);
    rest.remove(command);
    return readFlags(rest, start);
  }

  /// The index of the first word that is neither a flag nor a flag's value; -1 when there is none.
  private int commandIndex(List<String> words) {
    for (int at = 0; at < words.size() && !words.get(at).equals("--"); at++) {
      String word = words.get(at);
      if (!word.startsWith("-")) {
        return at;
      }
      Flag flag = flags.find(word.substring(word.startsWith("--") ? 2 : 1));
      if (flag != null && !flag.type().standsAlone()) {
        at++;
      }
    }
    return -1;
  }

  private StartRequest readFlags(List<String> words, Start start) {
    ConfigValues values = new ConfigValues(flags);
    return switch (CommandLine.read(words, values)) {
      case Help() -> explain();
      case Bad(String why) -> refuse(why);
      case Flags(List<String> rest) when !rest.isEmpty() ->
          refuse(GoQuote.of(rest.getFirst()) + " is not a valid flag");
      case Flags ignored -> {
        try {
          yield start.with(values);
        } catch (ValueException e) {
          yield new StartRequest.Refused(1, String.valueOf(e.getMessage()), List.of());
        }
      }
    };
  }

  private StartRequest explain() {
    return new StartRequest.Refused(0, Usage.of(name, flags), List.of());
  }

  private StartRequest refuse(String why) {
    return new StartRequest.Refused(1, why + "\n" + Usage.of(name, flags), List.of());
  }
}
