package dev.kvorum.healing.log;

import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.api.healingpb.TermRun;
import dev.kvorum.env.Bytes;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Founding;
import dev.kvorum.raft.LogContents;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes and compares [LogOutline]s. Pure functions.
public final class LogOutlines {
  private static final int RUNS_MAX = 1_000;

  private LogOutlines() {}

  /// @param earlier runs of committed entries, which tell of the part of the log that is no longer in memory
  /// @param appliedIndex counts as committed, because the commit index of the WAL can be older than the database
  public static LogOutline of(LogContents log, List<TermRun> earlier, long appliedIndex) {
    List<TermRun> runs = new ArrayList<>(earlier);
    runs.removeIf(run -> run.getFirstIndex() > log.startIndex());
    if (runs.isEmpty() || runs.getLast().getTerm() != log.startTerm()) {
      runs = new ArrayList<>(List.of(run(log.startTerm(), log.startIndex())));
    }
    for (Entry entry : log.entries()) {
      TermRun last = runs.getLast();
      if (entry.term() != last.getTerm()) {
        runs.add(run(entry.term(), entry.index()));
      } else if (entry.index() == last.getFirstIndex() + 1 && entry.term() > Founding.TERM) {
        runs.set(runs.size() - 1, last.toBuilder().setChecksum(Bytes.crc32c(entry.data().array())).build());
      }
    }
    return LogOutline.newBuilder()
        .addAllRuns(runs.subList(Math.max(0, runs.size() - RUNS_MAX), runs.size()))
        .setLastIndex(log.startIndex() + log.entries().size())
        .setCommitIndex(Math.max(log.committed(), appliedIndex))
        .setTerm(log.term())
        .setIsLeader(log.isLeader())
        .build();
  }

  private static TermRun run(long term, long firstIndex) {
    return TermRun.newBuilder().setTerm(term).setFirstIndex(firstIndex).build();
  }

  /// The runs as far as they can no longer change.
  static List<TermRun> committedRuns(LogOutline log) {
    return log.getRunsList().stream()
        .filter(run -> run.getFirstIndex() <= log.getCommitIndex())
        .map(run -> run.getFirstIndex() < log.getCommitIndex() ? run : run.toBuilder().clearChecksum().build())
        .toList();
  }

  /// The committed runs of `own`, and before them what the leader knows of earlier terms.
  static List<TermRun> extended(LogOutline own, LogOutline leader) {
    List<TermRun> runs = committedRuns(own);
    TermRun first = own.getRuns(0);
    List<TermRun> earlier =
        leader.getRunsList().stream().filter(run -> run.getFirstIndex() <= first.getFirstIndex()).toList();
    return earlier.isEmpty() || earlier.getLast().getTerm() != first.getTerm()
        ? runs
        : Stream.concat(earlier.stream(), runs.stream().skip(1)).toList();
  }

  /// The order of Raft's elections: a member votes only for a log that is not older than its own.
  public static int compareAge(LogOutline one, LogOutline other) {
    int byTerm = Long.compare(lastTerm(one), lastTerm(other));
    return byTerm != 0 ? byTerm : Long.compare(one.getLastIndex(), other.getLastIndex());
  }

  public static long lastTerm(LogOutline log) {
    return termAt(log, log.getLastIndex());
  }

  /// 0 before the first run.
  private static long termAt(LogOutline log, long index) {
    return log.getRunsList().stream()
        .filter(run -> run.getFirstIndex() <= index)
        .mapToLong(TermRun::getTerm)
        .max()
        .orElse(0);
  }

  /// Why the member with `other` must not lead the member with `own`. Within one history, that is true only of a
  /// member that cannot win an election, or that has lost its leadership.
  ///
  /// @return null if nothing speaks against it
  public static @Nullable String conflict(LogOutline own, LogOutline other) {
    if (lacksCommitted(own, other)) {
      return "it lacks entries that this member has committed";
    }
    for (int i = 0; i < own.getRunsCount(); i++) {
      for (int k = 0; k < other.getRunsCount(); k++) {
        if (own.getRuns(i).getTerm() == other.getRuns(k).getTerm() && !isSameRun(own, i, other, k)) {
          return "it has other entries for term " + own.getRuns(i).getTerm();
        }
      }
    }
    if (other.getIsLeader() && lastTerm(own) == other.getTerm() && own.getLastIndex() > other.getLastIndex()) {
      return "it lacks entries of its own term " + other.getTerm();
    }
    return other.getCallerMatchIndex() > own.getLastIndex()
        ? "this member lacks entries that it has acknowledged"
        : null;
  }

  /// Whether `other` lacks an entry that `own` knows to be committed.
  public static boolean lacksCommitted(LogOutline own, LogOutline other) {
    long index = own.getCommitIndex();
    long term = termAt(own, index);
    TermRun first = other.getRuns(0);
    if (index > other.getLastIndex()) {
      return true;
    }
    return index < first.getFirstIndex() ? first.getTerm() < term : term != 0 && termAt(other, index) != term;
  }

  /// Of a first run, only one index is known.
  private static boolean isSameRun(LogOutline own, int i, LogOutline other, int k) {
    TermRun one = own.getRuns(i);
    TermRun two = other.getRuns(k);
    if (i == 0 || k == 0) {
      return (i == 0 || one.getFirstIndex() <= two.getFirstIndex())
          && (k == 0 || two.getFirstIndex() <= one.getFirstIndex());
    }
    return one.getFirstIndex() == two.getFirstIndex()
        && own.getRuns(i - 1).getTerm() == other.getRuns(k - 1).getTerm()
        && (one.getChecksum() == 0 || two.getChecksum() == 0 || one.getChecksum() == two.getChecksum());
  }
}
