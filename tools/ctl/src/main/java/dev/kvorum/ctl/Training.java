package dev.kvorum.ctl;

import dev.kvorum.cli.TrainingRun;

/// Trains the start-up cache of `etcdctl`; `dist/pack` says on what.
final class Training {
  private Training() {}

  public static void main(String... words) throws ClassNotFoundException {
    Class.forName("dev.kvorum.client.rpc.Huffman"); // for the headers of etcd's servers; the training has none
    Interruption.killsThisProcess();
    System.exit(TrainingRun.of(Main.program(), words));
  }
}
