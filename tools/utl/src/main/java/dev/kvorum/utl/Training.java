package dev.kvorum.utl;

import dev.kvorum.cli.TrainingRun;

/// Trains the start-up cache of `etcdutl`; `dist/pack` says on what.
final class Training {
  private Training() {}

  public static void main(String... words) {
    System.exit(TrainingRun.of(Main.program(), words));
  }
}
