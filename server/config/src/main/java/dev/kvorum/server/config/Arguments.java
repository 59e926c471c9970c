package dev.kvorum.server.config;

import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.CommandLine.Bad;
import dev.kvorum.server.config.CommandLine.Flags;
import dev.kvorum.server.config.CommandLine.Help;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads what this process was told: words, then `ETCD_*` variables, or a configuration file instead of both.
public final class Arguments {
  private static final String CONFIG_VARIABLE = "ETCD_CONFIG_FILE";
  private static final String NOT_VERIFIED = "failed to verify flags";
  private static final String LOADED =
      "loaded server configuration, other configuration command line flags and environment variables "
          + "will be ignored if provided";

  private final List<Note> notes = new ArrayList<>();
  private final ConfigValues values = new ConfigValues();
  private final Map<String, String> environment;

  private Arguments(Map<String, String> environment) {
    this.environment = environment;
  }

  /// @param program the word this process was started by, for the log
  /// @param words what followed it
  public static StartRequest read(
      String program, List<String> words, Map<String, String> environment, DefaultHost defaultHost) {
    if (!words.isEmpty() && words.getFirst().equals("gateway")) {
      return GatewayConfig.read(words.subList(1, words.size()));
    }
    if (!words.isEmpty() && words.getFirst().equals("grpc-proxy")) {
      return ProxyConfig.read(words.subList(1, words.size()));
    }
    return new Arguments(environment).request(program, words, defaultHost);
  }

  private StartRequest request(String program, List<String> words, DefaultHost defaultHost) {
    return switch (CommandLine.read(words, values)) {
      case Help() -> new StartRequest.Help();
      case Bad(String why) -> new StartRequest.BadUsage(why);
      case Flags(List<String> rest) when !rest.isEmpty() ->
          refuse(
              program,
              words,
              new ValueException(
                  GoQuote.of(rest.getFirst()) + " is not a valid flag",
                  StrayWord.hint(words, words.size() - rest.size())));
      case Flags ignored when values.bool("version") -> new StartRequest.Version();
      case Flags ignored -> serve(program, words, defaultHost);
    };
  }

  private StartRequest serve(String program, List<String> words, DefaultHost defaultHost) {
    ConfigValues effective;
    try {
      String given = values.fileName("config-file");
      String file = given.isEmpty() ? environment.getOrDefault(CONFIG_VARIABLE, "") : given;
      effective = file.isEmpty() ? values : fromFile(file);
      if (file.isEmpty()) {
        Note fatal = fromEnvironment();
        if (fatal != null) {
          return new StartRequest.Refused(1, "", Note.plus(notes, fatal));
        }
      }
      RenamedFlags.replace(effective, notes);
      tellDeprecated(effective);
      ConfigCheck.run(effective, !file.isEmpty(), notes);
      SuspiciousValues.warn(effective, notes);
      if (!file.isEmpty()) {
        notes.add(Note.info(LOADED, "path", file));
        tellIgnored();
      }
    } catch (ValueException e) {
      return refuse(program, words, e);
    } catch (ConfigFile.PlainException e) {
      return new StartRequest.Refused(1, e.getMessage(), List.copyOf(notes));
    } catch (LogSettings.UnknownLevelException e) {
      return new StartRequest.Refused(
          2, "", Note.plus(notes, Note.fatal(NOT_VERIFIED, "error", e.getMessage(), "hint", e.hint())));
    }
    notes.add(running(program, words));
    try {
      ServerConfig config = Resolution.resolve(effective, defaultHost, notes);
      return values.bool("print-config")
          ? new StartRequest.Refused(0, EffectiveSettings.text(effective), warnings())
          : new StartRequest.Serve(config, List.copyOf(notes));
    } catch (ValueException e) {
      return new StartRequest.Refused(1, "", Note.plus(notes, withHint(Note.fatal("discovery failed"), e)));
    }
  }

  private ConfigValues fromFile(String file) throws ValueException, ConfigFile.PlainException {
    ConfigValues fromFile = new ConfigValues();
    ConfigFile.read(GoPath.of(file), fromFile, notes);
    if (fromFile.number("self-signed-cert-validity") == 0) {
      fromFile.rewrite("self-signed-cert-validity", 1L);
    }
    return fromFile;
  }

  /// Adds variables to flags, and says what etcd says about single ones.
  private @Nullable Note fromEnvironment() throws ValueException {
    Note fatal = EnvironmentVariables.read(environment, values, notes);
    if (fatal != null) {
      return fatal;
    }
    for (String flag : List.of("raft-read-timeout", "raft-write-timeout")) {
      if (values.number(flag) < 5_000_000_000L) {
        notes.add(Note.info(flag + " increased to minimum value: 5s"));
      }
    }
    if (values.text("discovery-fallback").equals("proxy")) {
      throw new ValueException(
          "v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\"");
    }
    return null;
  }

  private void tellDeprecated(ConfigValues effective) {
    if (effective.isGiven("max-snapshots")) {
      notes.add(Note.warn("--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8."));
    }
    if (effective.isGiven("v2-deprecation")) {
      notes.add(
          Note.warn(
              "--v2-deprecation is deprecated and scheduled for removal in v3.8. "
                  + "The default value is enforced, ignoring user input."));
    }
  }

  /// A configuration file makes flags and variables void, which is easily forgotten.
  private void tellIgnored() {
    List<String> ignored = new ArrayList<>();
    for (Flag flag : FlagTable.SERVER.all()) {
      if (!flag.name().equals("config-file") && !flag.name().equals("print-config")) {
        if (values.isGiven(flag.name())) {
          ignored.add("--" + flag.name());
        }
        if (!environment.getOrDefault(flag.variable(), "").isEmpty()) {
          ignored.add(flag.variable());
        }
      }
    }
    if (!ignored.isEmpty()) {
      notes.add(Note.warn("beside a configuration file these have no effect", "settings", ignored));
    }
  }

  private List<Note> warnings() {
    return notes.stream().filter(note -> note.level() != Note.Level.INFO).toList();
  }

  private static Note running(String program, List<String> words) {
    List<String> all = new ArrayList<>(List.of(program));
    all.addAll(Secrets.hideInWords(words));
    return Note.info("Running: ", "args", all);
  }

  private StartRequest refuse(String program, List<String> words, ValueException why) {
    List<Note> all = Note.plus(notes, running(program, words), withHint(Note.warn(NOT_VERIFIED), why));
    if (ConfigCheck.ADVERTISE_REQUIRED.equals(why.getMessage())) {
      all = Note.plus(all, Note.warn("advertise client URLs are not set", "error", why.getMessage()));
    }
    return new StartRequest.Refused(1, "", all);
  }

  private static Note withHint(Note note, ValueException why) {
    String error = String.valueOf(why.getMessage());
    return new Note(
        note.level(),
        note.message(),
        why.hint().isEmpty() ? List.of("error", error) : List.of("error", error, "hint", why.hint()));
  }
}
