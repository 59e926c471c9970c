package dev.kvorum.sim.backup;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.backup.ship.BackupStatus;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.sim.Excuse;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// *Each gap and each new history has a cause.* The judge does not look into a member's buffer. It derives what the
/// buffer must hold from the member's log.
///
/// A gap has a cause if its writer may lack the entry after the previous segment: the writer has started, or has
/// installed a snapshot, after that entry, or its buffer may have overflowed since. It also has one if a test has
/// damaged the previous segment.
///
/// A new history has a cause if the member that chose its ID ran on copied files. It also has one if that member knew
/// of no history, and may lack the last entry of each history that it has listed.
final class ContinuityJudge {
  private static final String GAP_JUDGE = "backup gaps have a cause";
  private static final String HISTORY_JUDGE = "backup histories have a cause";

  /// A buffer holds at least this part of its limit in records. Each of its chunks can be half empty, the first can
  /// hold older records, and the last can be empty.
  private static final double USABLE_SHARE = 0.4;

  private final Cluster cluster;
  private final long usableBytes;

  /// The last segment of each history, by its ID.
  private final Map<Integer, ObjectName> tails = new HashMap<>();

  /// Each ID that a member has drawn, for a history or for an object.
  private final Map<Integer, Choice> choices = new HashMap<>();

  /// The members that have uploaded an object, and so must have a durable marker of their history.
  private final Set<Long> uploaders = new HashSet<>();

  /// A member at one moment. Its process has applied the entries after `beginIndex`, up to `appliedIndex`.
  record Writer(String name, long id, long beginIndex, long appliedIndex) {}

  private record Choice(Writer writer, boolean knewHistory, List<ObjectName> listedTails) {}

  ContinuityJudge(Cluster cluster, BackupPlan plan) {
    this.cluster = cluster;
    this.usableBytes = (long) (USABLE_SHARE * plan.options().bufferBytesMax());
  }

  /// Observes one process. As its random generator, it learns the moment at which the process chooses an ID.
  final class Observer implements RandomGenerator {
    private final Node node;
    private final RandomGenerator random;

    /// The member whose marker the process has found at its start, or 0.
    private final long markedId;

    private boolean knewHistory;
    private List<ObjectName> listedTails = List.of();

    Observer(Node node, RandomGenerator random) {
      this.node = node;
      this.random = random;
      this.markedId = hasMarker(node) ? node.id() : 0;
    }

    /// The process lists the histories of the store.
    void listing() {
      BackupStatus status = node.backup();
      boolean hasHeard = status != null && status.progress().getHistoryId() != 0 && !node.isDiskSpoilt();
      boolean hasUploaded = uploaders.contains(node.id()) && !cluster.ledger().isDamaged(node.id());
      knewHistory = markedId == node.id() || hasHeard || hasUploaded;
      listedTails = List.copyOf(tails.values());
    }

    /// The process begins an upload, which can reach the store after its end.
    Writer uploading() {
      uploaders.add(node.id());
      return writer();
    }

    private Writer writer() {
      String name = node.name();
      return new Writer(name, node.id(), cluster.logs().beginIndex(name), cluster.logs().appliedIndex(name));
    }

    @Override
    public int nextInt(int origin, int bound) {
      int id = random.nextInt(origin, bound);
      choices.put(id, new Choice(writer(), knewHistory, listedTails));
      return id;
    }

    @Override
    public long nextLong() {
      return random.nextLong();
    }
  }

  private static boolean hasMarker(Node node) {
    try {
      return node.disk().exists(node.config().memberDir())
          && new MemberDirectory(node.disk().copy(), node.config()).backupHistoryId().first() != 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void stored(History history, Segment segment, Writer writer) {
    ObjectName previous = segment.previous();
    if (!tails.containsKey(history.id())) {
      checkHistory(history, choices.get(history.id()));
    }
    if (previous != null && segment.name().kind() == ObjectName.Kind.GAP) {
      checkGap(history, segment, previous, writer);
    }
    tails.merge(history.id(), segment.name(), BinaryOperator.maxBy(ObjectName::compareTo));
  }

  private void checkGap(History history, Segment gap, ObjectName previous, Writer writer) {
    long lastIndex = gap.name().index(); // a gap ends at the buffer's last request, which other entries can follow
    while (lastIndex < writer.appliedIndex && !cluster.logs().hasRequestBetween(lastIndex, lastIndex + 1)) {
      lastIndex++;
    }
    if (mayLack(writer, previous.index() + 1, lastIndex) || isDamaged(history, previous)) {
      cluster.excuse(Excuse.BACKUP_GAP);
    } else {
      String reason = gap.header().getGapReason();
      cluster.found(
          GAP_JUDGE, "%s records %s after %s: %s".formatted(writer, history.pathOf(gap.name()), previous, reason));
    }
  }

  private static boolean isDamaged(History history, ObjectName segment) {
    boolean exists = false;
    try {
      byte[] stored = history.fetch(segment);
      exists = true;
      history.decodeSegment(segment, stored);
      return false;
    } catch (IOException e) {
      return exists;
    }
  }

  /// @param choice null if a member of another cluster has chosen the ID
  private void checkHistory(History history, @Nullable Choice choice) {
    if (choice != null && !hasCause(choice)) {
      cluster.found(HISTORY_JUDGE, history.name() + " is needless: " + choice);
    } else if (!tails.isEmpty()) {
      cluster.excuse(Excuse.SECOND_HISTORY);
    }
  }

  private boolean hasCause(Choice choice) {
    Writer writer = choice.writer;
    return cluster.ledger().isCopied(writer.id)
        || (!choice.knewHistory
            && choice.listedTails.stream().allMatch(tail -> mayLack(writer, tail.index(), writer.appliedIndex)));
  }

  /// Whether the buffer of `writer` may lack the entry at `index`, after it has taken the one at `lastIndex`.
  private boolean mayLack(Writer writer, long index, long lastIndex) {
    return index <= writer.beginIndex
        || cluster.logs().appliedBetween(index - 1, lastIndex).mapToLong(LogRecord::sizeOf).sum() > usableBytes;
  }
}
