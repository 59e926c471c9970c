package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.env.ChildProcess;
import dev.kvorum.env.Linux;
import dev.kvorum.env.NativeText;
import dev.kvorum.env.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Runs the command of `lock` or `watch` with the environment and the descriptors of the caller of `etcdctl`.
final class ChildCommand {
  /// The variable in which `bin/etcdctl` saves its original environment, before the shell and the JVM change it.
  private static final String GIVEN = "KVORUM_GIVEN_ENVIRONMENT";

  /// The descriptors that `bin/etcdctl` was started with, each followed by a comma.
  private static final String DESCRIPTORS_PROPERTY = "kvorum.descriptors";

  /// The end of the entry that the launcher puts first in `PATH`. The `etcdctl` in that directory is a bare JVM.
  private static final String LAUNCHER_ENTRY = "/runtime/libexec:";

  private ChildCommand() {}

  /// How a command ended.
  ///
  /// @param failure as Go says it, such as `exit status 1`; empty for status 0
  record Ending(int status, String failure) {
    static Ending of(int status) {
      return new Ending(status, status == 0 ? "" : "exit status " + status);
    }
  }

  /// Runs `words` to their end. An interrupt does not end the wait.
  ///
  /// @param variables added to the caller's environment
  static Ending run(List<String> words, Map<String, String> variables) {
    try {
      return Ending.of(start(words, variables).waitFor());
    } catch (IOException notStarted) {
      return new Ending(ExitStatus.ERROR, String.valueOf(notStarted.getMessage()));
    }
  }

  /// @param variables added to the caller's environment
  /// @throws IOException with Go's text for a command that cannot be started
  static ChildProcess start(List<String> words, Map<String, String> variables) throws IOException {
    String file = Platform.IS_WINDOWS ? words.getFirst() : find(words.getFirst());
    Map<String, String> environment = callersVariables();
    environment.putAll(variables);
    Optional<Linux> linux = Linux.find();
    try {
      return linux.isPresent()
          ? linux.get().start(file, words, entries(environment), inheritedDescriptors())
          : PortableChild.start(file, words.subList(1, words.size()), environment);
    } catch (IOException e) {
      throw new IOException("fork/exec " + file + ": " + e.getMessage(), e);
    }
  }

  private static String find(String command) throws IOException {
    if (command.contains("/")) {
      return command;
    }
    for (String directory : searchPath().split(":", -1)) {
      String file = (directory.isEmpty() ? "." : directory) + "/" + command;
      Path path = NativeText.path(file);
      if (Files.isRegularFile(path) && Files.isExecutable(path)) {
        return file;
      }
    }
    throw new IOException("exec: " + GoText.quote(command) + ": executable file not found in $PATH");
  }

  private static String searchPath() {
    String path = NativeText.variables().getOrDefault("PATH", "/usr/bin:/bin");
    int second = path.indexOf(':') + 1;
    return path.substring(0, second).endsWith(LAUNCHER_ENTRY) ? path.substring(second) : path;
  }

  private static List<String> entries(Map<String, String> variables) {
    List<String> entries = new ArrayList<>();
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      entries.add(variable.getKey() + "=" + variable.getValue());
    }
    return entries;
  }

  private static Map<String, String> callersVariables() {
    Map<String, String> variables = new LinkedHashMap<>();
    String given = System.getenv(GIVEN);
    if (given == null) {
      variables.putAll(NativeText.variables());
      variables.replace("PATH", searchPath());
      return variables;
    }
    for (String entry : NativeText.decode(Base64.getMimeDecoder().decode(given)).split("\0")) {
      String[] pair = entry.split("=", 2);
      if (pair.length == 2) {
        variables.putIfAbsent(pair[0], pair[1]);
      }
    }
    return variables;
  }

  private static Set<Integer> inheritedDescriptors() {
    Set<Integer> descriptors = new HashSet<>();
    for (String number : System.getProperty(DESCRIPTORS_PROPERTY, "").split(",")) {
      if (!number.isEmpty()) {
        descriptors.add(Integer.valueOf(number));
      }
    }
    return descriptors;
  }

  /// `["echo" "hello"]`.
  static String quote(List<String> words) {
    StringBuilder text = new StringBuilder("[");
    for (String word : words) {
      text.append(text.length() == 1 ? "" : " ").append(GoText.quote(word));
    }
    return text.append(']').toString();
  }
}
