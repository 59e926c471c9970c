package dev.kvorum.cli;

import java.util.ArrayList;
import java.util.List;

/// Runs a series of commands to train the JVM's start-up cache. A command that is not among them starts three times
/// slower.
public final class TrainingRun {
  private static final String END = ";";

  private TrainingRun() {}

  /// @param words of all commands, each ended by a semicolon
  /// @return the status to exit with: that of the first that fails
  public static int of(Program tool, String... words) {
    List<String> command = new ArrayList<>();
    for (String word : words) {
      if (!word.equals(END)) {
        command.add(word);
        continue;
      }
      int status = tool.run(List.copyOf(command), Terminal.ofProcess());
      if (status != 0) {
        return status;
      }
      command.clear();
    }
    return 0;
  }
}
