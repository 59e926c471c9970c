package dev.kvorum.utl;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.member.bootstrap.FoundingLog;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.server.config.ClusterText;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.config.founding.FoundingRules;
import dev.kvorum.server.config.founding.UrlComparison;
import dev.kvorum.state.Refounding;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// `snapshot restore`: creates a founding member of a new cluster from a saved database. Run for each member with the
/// same database, it gives all of them the same initial state.
///
/// Source: etcd `etcdutl/snapshot/v3_snapshot.go`.
final class Restore {
  private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

  private static final List<Flag> FLAGS =
      List.of(
          Flag.text("data-dir", "", "the data directory to create; NAME.etcd if empty"),
          Flag.text("wal-dir", "", "the directory for the log, if not in the data directory"),
          Flag.text("name", "default", "the member's name, one of --initial-cluster"),
          Flag.text(
              "initial-cluster", "default=http://localhost:2380", "peer URLs of all members, as in a=URL,b=URL"),
          Flag.text("initial-cluster-token", "etcd-cluster", "distinguishes clusters that have the same URLs"),
          Flag.text("initial-advertise-peer-urls", "http://localhost:2380", "this member's peer URLs"),
          Flag.unsigned("initial-memory-map-size", 10L << 30, "the initial size of the memory map, in bytes"));

  private final Disk disk;
  private final Invocation call;

  /// Where the state comes from.
  @FunctionalInterface
  interface Source {
    void writeDatabase(Path file) throws IOException;
  }

  Restore(Disk disk, Invocation call) {
    this.disk = disk;
    this.call = call;
  }

  /// The flags that describe the new member, and `others`.
  static Flag[] flagsAnd(Flag... others) {
    List<Flag> all = new ArrayList<>(FLAGS);
    all.addAll(List.of(others));
    return all.toArray(new Flag[0]);
  }

  static void run(Disk disk, Invocation call) throws IOException, ToolException {
    String source = Etcdutl.onlyWord(call);
    if ((call.number("bump-revision") != 0) != call.truth("mark-compacted")) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "--mark-compacted required if --revision-bump > 0");
    }
    SnapshotFile snapshot = new SnapshotFile(Database.path(source), call.truth("skip-hash-check"));
    try {
      new Restore(disk, call).restore(source, db -> snapshot.copyTo(disk, db, call.terminal()));
    } catch (CorruptionException e) { // the exception names the temporary copy, which is deleted
      throw new CorruptionException(snapshot.path(), e.offset(), e.what());
    }
  }

  /// @param source the name of `state`, for the log
  void restore(String source, Source state) throws IOException {
    Origin.Founder founder = founder();
    String name = call.text("data-dir").isEmpty() ? call.text("name") + ".etcd" : call.text("data-dir");
    Path dataDir = Database.path(name);
    Path walDir =
        call.text("wal-dir").isEmpty()
            ? dataDir.resolve("member").resolve("wal")
            : Database.path(call.text("wal-dir"));
    try (DirectoryDraft draft = DirectoryDraft.begin(disk, dataDir, walDir)) {
      describe(source, dataDir, walDir).log("restoring snapshot");
      draft.create();
      Path db = draft.snapDir().resolve("db");
      state.writeDatabase(db);
      FoundingLog foundingLog = new FoundingLog(founder);
      refound(db, foundingLog);
      foundingLog.write(disk, draft.walDir(), draft.snapDir());
      draft.finish();
      logMembers(founder);
      describe(source, dataDir, walDir).log("restored snapshot");
    }
  }

  private Origin.Founder founder() throws IOException {
    try {
      FoundingRules rules =
          new FoundingRules(
              call.text("name"),
              GoUrl.parseList(call.text("initial-advertise-peer-urls")),
              ClusterText.parse(call.text("initial-cluster")),
              new UrlComparison());
      rules.require();
      return Origin.Founder.of(rules.name(), ClusterText.texts(rules.cluster()), call.text("initial-cluster-token"));
    } catch (ValueException e) {
      throw new IOException(e.getMessage());
    }
  }

  private LoggingEventBuilder describe(String source, Path dataDir, Path walDir) {
    return LOG.atInfo()
        .addKeyValue("path", source)
        .addKeyValue("wal-dir", walDir.toString())
        .addKeyValue("data-dir", dataDir.toString())
        .addKeyValue("snap-dir", dataDir.resolve("member").resolve("snap").toString())
        .addKeyValue("initial-memory-map-size", call.number("initial-memory-map-size"));
  }

  /// Scripts wait for these lines, so they follow the last write.
  private static void logMembers(Origin.Founder founder) {
    for (ClusterMember member : founder.members()) {
      LOG.atInfo()
          .addKeyValue("cluster-id", MemberIds.toHex(founder.clusterId()))
          .addKeyValue("local-member-id", "0") // as etcdutl, which is not a member
          .addKeyValue("added-peer-id", MemberIds.toHex(member.id()))
          .addKeyValue("added-peer-peer-urls", member.peerUrls())
          .addKeyValue("added-peer-is-learner", member.isLearner())
          .log("added member");
    }
  }

  private void refound(Path db, FoundingLog foundingLog) throws IOException {
    try (Refounding state = Refounding.begin(disk, db, boltOptions())) {
      LOG.info("Trimming membership information from the backend...");
      state.members(foundingLog.founder().members());
      if (call.number("bump-revision") != 0) {
        skip(state, call.number("bump-revision"));
      }
      state.position(foundingLog.index(), foundingLog.term());
      state.commit();
    }
  }

  private static void skip(Refounding state, long by) throws IOException {
    long revision = state.revision();
    if (by < 0 || revision > Long.MAX_VALUE - by) {
      throw new IOException(
          "--bump-revision=" + Long.toUnsignedString(by) + " leads beyond the last revision there can be");
    }
    LOG.atInfo()
        .addKeyValue("latest-revision", revision)
        .addKeyValue("bump-amount", by)
        .addKeyValue("new-latest-revision", revision + by)
        .log("bumping latest revision");
    state.skipTo(revision + by);
    LOG.atInfo().addKeyValue("revision", revision + by).log("marking revision compacted");
  }

  private BoltOptions boltOptions() throws IOException {
    long bytes = call.number("initial-memory-map-size");
    if (bytes < 0) {
      throw new IOException(
          "--initial-memory-map-size=" + Long.toUnsignedString(bytes) + " is more than there can be");
    }
    return bytes == 0 ? BoltOptions.defaults() : BoltOptions.defaults().withInitialMapBytes(bytes);
  }
}
