package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.env.NativeText;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs what users have put behind `--`, on the same streams.
final class ChildCommand {
  /// Where `bin/etcdctl` keeps the environment that it was started with, before a shell and a JVM have had their way.
  private static final String GIVEN = "KVORUM_GIVEN_ENVIRONMENT";

  /// The system's reason, within what the JDK says of a start that failed.
  private static final Pattern REASON = Pattern.compile("error[:=] ?\\d+,? \\(?([^)]+)");

  private ChildCommand() {}

  /// How a command ended.
  ///
  /// @param failure as Go says it, such as `exit status 1`; empty for status 0
  record Ending(int status, String failure) {}

  /// Runs `words` to their end, with nothing to read. Who is interrupted meanwhile waits all the same: a signal from
  /// the terminal has reached the command, too.
  ///
  /// @param variables which it gets beside those of this process
  static Ending run(List<String> words, Map<String, String> variables) {
    ProcessBuilder builder = builder(words, variables).inheritIO().redirectInput(new File("/dev/null"));
    try {
      int status = waitFor(builder.start());
      return new Ending(status, status == 0 ? "" : "exit status " + status);
    } catch (IOException notStarted) {
      return new Ending(ExitStatus.ERROR, whyNot(words.getFirst(), notStarted));
    }
  }

  private static String whyNot(String command, IOException notStarted) {
    String said = String.valueOf(notStarted.getMessage());
    Matcher reason = REASON.matcher(said);
    String why = reason.find() ? reason.group(1).toLowerCase(Locale.ROOT) : said;
    return !command.contains("/") && (why.startsWith("no such file") || why.equals("permission denied"))
        ? "exec: " + GoText.quote(command) + ": executable file not found in $PATH"
        : "fork/exec " + command + ": " + why;
  }

  /// The JVM hands text on in the locale's encoding, which may not know all of it. The rest goes through a shell, in a
  /// script that is ASCII.
  private static ProcessBuilder builder(List<String> words, Map<String, String> variables) {
    ProcessBuilder builder = new ProcessBuilder(words);
    restore(builder.environment());
    if (survive(words) && survive(variables.values())) {
      builder.environment().putAll(variables);
      return builder;
    }
    StringBuilder script = new StringBuilder("set --\n");
    variables.forEach((name, value) -> append(script, name + "=" + value));
    words.forEach(word -> append(script, word));
    return builder.command("sh", "-c", script.append("exec env \"$@\"").toString());
  }

  /// Puts back only what was changed: the rest keeps its bytes, whatever they are.
  private static void restore(Map<String, String> environment) {
    String given = environment.get(GIVEN);
    if (given == null) {
      return;
    }
    Set<String> names = new HashSet<>();
    for (String entry : new String(Base64.getMimeDecoder().decode(given), StandardCharsets.UTF_8).split("\0")) {
      String[] pair = entry.split("=", 2);
      if (pair.length == 2 && names.add(pair[0]) && !pair[1].equals(environment.get(pair[0]))) {
        environment.put(pair[0], pair[1]);
      }
    }
    environment.keySet().retainAll(names);
  }

  private static boolean survive(Collection<String> texts) {
    return texts.stream().allMatch(NativeText::survivesTheJvm);
  }

  /// Has `script` add a word to those it will run, byte by byte. The `x` keeps the shell from cutting off ends of
  /// lines.
  private static void append(StringBuilder script, String word) {
    script.append("w=$(printf '");
    for (byte b : NativeText.encode(word)) {
      script.append('\\').append((char) ('0' + (b >> 6 & 3))).append((char) ('0' + (b >> 3 & 7)));
      script.append((char) ('0' + (b & 7)));
    }
    script.append("x'); set -- \"$@\" \"${w%x}\"\n");
  }

  private static int waitFor(Process child) {
    while (true) {
      try {
        return child.waitFor();
      } catch (InterruptedException e) {
        // its end is awaited
      }
    }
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
