package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Memory.KeyHash;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A snapshot, saved by etcdctl from a cluster in use and restored by etcdutl for each member of a new one, is served
/// by that.
final class Restores implements Trial {
  @Override
  public String run(Stage stage) {
    String snapshot = stage.directory().resolve("snapshot.db").toString();
    List<Program> programs = stage.programs();
    String judged;
    try (Cluster old = Cluster.start(stage.directory().resolve("old"), stage.conditions(), programs);
        Load load = Load.begin(old, stage.random(), 30)) {
      load.goOn(3_000_000_000L);
      Commands.run(
          stage.tool("etcdctl").toString(), "--endpoints=" + old.leader().clientUrl(), "snapshot", "save", snapshot);
      load.goOn(500_000_000L);
      judged = load.judge().toString();
    }
    try (Cluster restored = new Cluster(stage.directory().resolve("new"), stage.conditions())) {
      restored.found(programs, node -> restore(stage.tool("etcdutl"), snapshot, node, restored));
      // only now: it writes to the file, which then does not fit its checksum any more
      requireSame(restored, Commands.run(stage.tool("etcdutl").toString(), "hashkv", snapshot));
      writeByEach(restored);
      return "a snapshot of a cluster in use is restored and served; before: " + judged;
    }
  }

  static void restore(Path etcdutl, String snapshot, Node node, Cluster cluster) {
    Stream<String> command = Stream.of(etcdutl.toString(), "snapshot", "restore", snapshot);
    Commands.run(Stream.concat(command, cluster.restoreFlags(node).stream()).toList());
  }

  /// @param hash as etcdutl prints that of the snapshot: the hash, and the revision it was taken at
  private static void requireSame(Cluster restored, String hash) {
    String[] words = hash.strip().split("[,\\s]+");
    long revision = Long.parseLong(words[1]);
    for (KeyHash served : Verdict.equalHashes(restored, revision)) {
      if (Integer.toUnsignedLong(served.hash()) != Long.parseLong(words[0])) {
        throw new Finding.Found("a snapshot is served as it was", "etcdutl says " + hash + ", a member " + served);
      }
    }
  }

  private static void writeByEach(Cluster cluster) {
    History history = new History();
    for (Node node : cluster.nodes()) {
      PutRequest put = PutRequest.newBuilder().setKey(history.freshValue(0)).setValue(history.freshValue(0)).build();
      Await.until(node + " takes a write", () -> history.put(0, node, put, 5_000) != null);
    }
  }
}
