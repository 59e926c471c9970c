package dev.kvorum.bench;

import dev.kvorum.bench.measure.Command;
import dev.kvorum.testing.Arguments;
import java.util.List;

/// Reads command lines of `bench/run` for the repository `/repo`.
public final class CommandLines {
  private CommandLines() {}

  public static <T extends Command> T parse(Class<T> type, String line) {
    return type.cast(Arguments.read(List.of(("/repo " + line).split(" ")), Main::parse));
  }
}
