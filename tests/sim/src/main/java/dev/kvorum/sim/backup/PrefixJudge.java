package dev.kvorum.sim.backup;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.sim.Excuse;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.cluster.Canary;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Databases;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.lease.Lease;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// *Every backup is a prefix of the committed log.* Checks each object at the moment when the store takes it.
final class PrefixJudge {
  private static final String NAME = "backup is a prefix of the committed log";

  private final Cluster cluster;
  private final MemoryStore store;
  private final BackupKeys keys;
  private final ContinuityJudge continuity;
  private final Set<String> usedNames = new HashSet<>();
  private final Set<ObjectName> changed = new HashSet<>();
  private final Set<Memory.KeyHash> hashes = new LinkedHashSet<>();

  PrefixJudge(Cluster cluster, MemoryStore store, BackupKeys keys, ContinuityJudge continuity) {
    this.cluster = cluster;
    this.store = store;
    this.keys = keys;
    this.continuity = continuity;
  }

  /// Of each state that was checked.
  Set<Memory.KeyHash> hashes() {
    return hashes;
  }

  /// Whether `object` is a snapshot with a value that the simulator has changed under valid checksums.
  boolean hasChangedCanary(ObjectName object) {
    return changed.contains(object);
  }

  void put(String path, byte[] bytes, ContinuityJudge.Writer writer) {
    if (store.objects().put(path, bytes) != null || !usedNames.add(path)) {
      cluster.found("no object is overwritten", path);
    }
    if (path.startsWith("restores/")) {
      return;
    }
    try {
      ObjectName name = Objects.requireNonNull(ObjectName.parse(path.substring(path.lastIndexOf('/') + 1)));
      History history =
          History.all(store, keys).stream().filter(each -> each.pathOf(name).equals(path)).findAny().orElseThrow();
      cluster.count("backup: stored " + name.kind());
      require(name.end().revision() == cluster.logs().revisionAt(name.index()), "the name has a wrong revision");
      if (name.kind() == ObjectName.Kind.SNAPSHOT) {
        checkSnapshot(history, name, writer.id());
      } else {
        Segment segment = history.readSegment(name);
        checkSegment(segment);
        continuity.stored(history, segment, writer);
      }
    } catch (IOException | RuntimeException e) {
      cluster.found(NAME, path + ": " + Finding.stackOf(e));
    }
  }

  private void checkSegment(Segment segment) throws IOException {
    ObjectName previous = segment.previous();
    boolean isLinked = previous != null && previous.index() == segment.name().afterIndex();
    require(isLinked || segment.name().kind() == ObjectName.Kind.GAP, "a gap is not recorded");
    for (ByteBuffer records = segment.records().duplicate(); records.hasRemaining(); ) {
      LogRecord record = LogRecord.next(records);
      require(cluster.logs().isCommitted(record.entry()), "entry " + record.index() + " is not the committed one");
      require(
          record.revision() == LogRecord.UNKNOWN || record.revision() == cluster.logs().revisionAt(record.index()),
          "entry " + record.index() + " has a wrong revision");
    }
  }

  private void checkSnapshot(History history, ObjectName name, long writerId) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    history.read(name, content);
    byte[] database = content.toByteArray();
    if (cluster.ledger().differs(writerId) && Canary.isChangedInDatabase(database)) {
      cluster.excuse(Excuse.CHANGED_VALUE);
      changed.add(name);
      database = Canary.restoredIn(database);
    }
    long applied = cluster.states().holds(name.toString(), database);
    require(
        applied >= name.index() && !cluster.logs().hasRequestBetween(name.index(), applied),
        "the database is at entry " + applied);
    try (StateMachine state = Databases.open(database)) {
      checkState(name.toString(), state, name.index());
    }
  }

  /// @throws IOException unless `state` has the revision and the leases that the cluster had after entry `index`
  void checkState(String source, StateMachine state, long index) throws IOException {
    state.checkInvariants();
    Set<Long> leases = state.leases().all().stream().map(Lease::id).collect(Collectors.toSet());
    require(leases.equals(cluster.logs().leasesAt(index)), source + " has the leases " + leases);
    try (KvView view = state.view()) {
      KvHash hash = view.hashByRevision(0);
      require(hash.revision() == cluster.logs().revisionAt(index), source + " has revision " + hash.revision());
      hashes.add(new Memory.KeyHash(source, hash.revision(), hash.compactRevision(), hash.hash()));
    }
  }

  static void require(boolean holds, String violation) throws IOException {
    if (!holds) {
      throw new IOException(violation);
    }
  }
}
