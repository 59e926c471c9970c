package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.Finding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Kvorum's `etcdutl backup`, pointed at one store.
record BackupTool(Path etcdutl, FaultyStore store) {
  private static final Pattern SPAN =
      Pattern.compile("\"history\":\"(.+?)\",\"fromRevision\":(\\d+),\"toRevision\":(\\d+)");

  /// A row of `backup list`.
  record Span(String history, long fromRevision, long toRevision) {
    /// Whether the span has the entry that made `revision`.
    boolean covers(long revision) {
      return fromRevision < revision && revision <= toRevision;
    }
  }

  List<Span> list() {
    return SPAN.matcher(run("list", List.of("--write-out=json")))
        .results()
        .map(row -> new Span(row.group(1), Long.parseLong(row.group(2)), Long.parseLong(row.group(3))))
        .toList();
  }

  /// @return the recorded gaps
  List<String> verify() {
    return run("verify", List.of()).lines().filter(line -> line.startsWith("gap ")).toList();
  }

  /// Keeps the revision and the history, so that HashKV can be compared.
  void restore(long revision, Path data) {
    run("restore", List.of("--revision=" + revision, "--bump-revision=0", "--data-dir=" + data));
  }

  /// Restores the latest moment with the default bump.
  void restoreLatest(Node node, Cluster cluster) {
    run("restore", cluster.restoreFlags(node));
  }

  private String run(String command, List<String> flags) {
    List<String> words = new ArrayList<>(store.host().entry());
    words.addAll(List.of(etcdutl.toString(), "backup", command, store.url()));
    words.addAll(flags);
    if (store.keyFile() != null && !command.equals("list")) {
      words.add("--key-file=" + store.keyFile());
    }
    try {
      return Commands.run(words);
    } catch (IllegalStateException e) {
      throw new Finding.Found("backup " + command, String.valueOf(e.getMessage()));
    }
  }
}
