package dev.kvorum.interop.trial;

import dev.kvorum.embed.Kvorum;
import dev.kvorum.rig.ClientPort;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Host;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.sim.Finding;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Restores single members from a backup, and compares what they serve with the cluster's samples.
record RestoreChecks(Trial.Stage stage, BackupTool tool) {
  /// An embedded member serves the directory, because it starts much faster than a process.
  void requireServedByKvorum(ServedState expected) {
    Path data = stage.directory().resolve("revision-" + expected.revision());
    tool.restore(expected.revision(), data);
    Duration electionTimeout = Duration.ofSeconds(ServedState.SHORT_TTL_SECONDS * 2 / 3);
    try (Kvorum member = Kvorum.builder().dataDir(data).electionTimeout(electionTimeout).start()) {
      URI url = member.listen().getFirst();
      ManagedChannel channel = new ClientPort(url.getHost(), url.getPort(), false).connect();
      try {
        expected.requireEqual(ServedState.read(Logins.logIn(channel, "root")), data.toString());
      } finally {
        channel.shutdownNow();
      }
    }
    Commands.delete(data);
  }

  /// @param expected without a short lease
  void requireServedByEtcd(ServedState expected) {
    serveByEtcd("etcd", expected, data -> tool.restore(expected.revision(), data));
  }

  /// Uses no program of Kvorum: only gzip, and etcd's `etcdutl` and server.
  void requireLastSnapshotServedByEtcd(ServedState expected) throws IOException {
    String name =
        tool.store().objects().keySet().stream().filter(each -> each.endsWith(".snapshot")).toList().getLast();
    String file = stage.directory().resolve("snapshot.db").toString();
    tool.store().download(name, Path.of(file + ".gz"));
    Commands.run("gzip", "-d", file + ".gz");
    String etcdutl = stage.tool("etcdutl").toString();
    serveByEtcd("gunzipped", expected, to -> Commands.run(etcdutl, "snapshot", "restore", file, "--data-dir=" + to));
  }

  private void serveByEtcd(String name, ServedState expected, Consumer<Path> restore) {
    Program etcd = new Program("etcd", stage.tool("etcd"));
    try (Node node = new Node(name, etcd, Host.LOOPBACK, stage.directory().resolve(name), Conditions.NONE)) {
      restore.accept(node.data());
      node.configure(List.of("--heartbeat-interval=10", "--election-timeout=100"));
      node.start();
      expected.requireEqual(ServedState.read(Logins.awaitRoot(node)), node.toString());
    }
  }

  /// @param nearest the last revision before the gap that `revision` is in
  void requireRefused(long revision, long nearest) {
    Path data = stage.directory().resolve("refused");
    String error = "no error";
    try {
      tool.restore(revision, data);
    } catch (Finding.Found e) {
      error = e.finding().message();
    }
    Backups.require(
        error.contains("records a gap; the nearest earlier moment is revision " + nearest + " "),
        "a restore within the gap ends with " + error);
    Backups.require(!Files.exists(data), "a refused restore has left " + data);
  }
}
