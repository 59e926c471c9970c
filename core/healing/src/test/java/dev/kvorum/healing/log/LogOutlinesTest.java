package dev.kvorum.healing.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.api.healingpb.TermRun;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.LogContents;
import dev.kvorum.testing.Combinations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Two histories share the entries up to a fork. Each then has up to three entries in each of the later terms.
class LogOutlinesTest {
  private static final int LAST_TERM = 4;

  @Test
  void aConflictIsFoundExactlyIfRaftWouldLoseOrMixEntries() {
    for (List<Entry> old : continuations(List.of(Entry.normal(1, 1, Bytes.utf8("founding"))), "old")) {
      for (int fork = 1; fork <= old.size(); fork++) {
        for (List<Entry> restored : continuations(old.subList(0, fork), "new")) {
          check(old, restored);
          check(restored, old);
        }
      }
    }
  }

  private static void check(List<Entry> own, List<Entry> other) {
    int common = 0;
    while (common < Math.min(own.size(), other.size()) && own.get(common).equals(other.get(common))) {
      common++;
    }
    boolean mixes =
        IntStream.range(common, Math.min(own.size(), other.size()))
            .anyMatch(i -> own.get(i).term() == other.get(i).term());
    Set<Long> ownTerms = own.stream().skip(common).map(Entry::term).collect(Collectors.toSet());
    boolean reusesTerm = other.stream().skip(common).map(Entry::term).anyMatch(ownTerms::contains);
    for (int commit = 1; commit <= own.size(); commit++) {
      for (boolean isCompacted : List.of(false, true)) {
        LogOutline candidate = outline(other, other.size(), isCompacted);
        boolean hasConflict = LogOutlines.conflict(outline(own, commit, isCompacted), candidate) != null;
        boolean isUnsafe = commit > common || mixes;
        if (hasConflict ? !isUnsafe && !reusesTerm : isUnsafe) {
          fail("conflict: %s between %s, committed to %d, and %s", hasConflict, own, commit, other);
        }
      }
    }
  }

  @Test
  void aLeaderMustHaveAllEntriesOfItsTermAndNoAcknowledgementOfMissingOnes() {
    List<Entry> log = append(List.of(), 2, 3, "a");
    LogOutline own = outline(log, 1, false);
    LogOutline.Builder leader = outline(log.subList(0, 1), 1, false).toBuilder().setTerm(2);
    assertThat(LogOutlines.conflict(own, leader.build())).isNull();
    assertThat(LogOutlines.conflict(own, leader.setIsLeader(true).build())).contains("its own term");
    assertThat(LogOutlines.conflict(own, own.toBuilder().setCallerMatchIndex(4).build())).contains("acknowledged");
  }

  @Test
  void theTermsThatASnapshotHasSkippedComeFromTheLeader() {
    List<Entry> log = append(append(append(List.of(), 2, 3, "a"), 3, 3, "a"), 4, 3, "a");
    List<TermRun> before = LogOutlines.committedRuns(outline(log.subList(0, 2), 2, false));
    LogOutline own = LogOutlines.of(new LogContents(8, 4, log.subList(8, 9), 9, 4, false), before, 0);
    LogOutline leader = outline(log, 9, true);

    assertThat(own.getRunsList()).hasSize(1);
    assertThat(LogOutlines.conflict(own, leader)).isNull();
    assertThat(LogOutlines.conflict(leader, own)).isNull();
    assertThat(LogOutlines.extended(own, leader)).isEqualTo(leader.getRunsList());
  }

  @Test
  void theFileOfAnotherMemberOrWithAChangedByteCountsAsEmpty() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    MemberConfig config = MemberConfig.of("m", Path.of("/data"));
    disk.createDirectories(config.memberDir());
    List<TermRun> runs = outline(append(List.of(), 2, 3, "a"), 3, false).getRunsList();
    TermsFile file = new TermsFile(disk, config, 1, 2);
    file.write(runs);
    assertThat(file.read()).isEqualTo(runs);
    assertThat(new TermsFile(disk, config, 1, 3).read()).isEmpty();

    try (DiskFile stored = disk.open(config.memberDir().resolve("terms"), Disk.OpenMode.CREATE)) {
      stored.write(ByteBuffer.wrap(new byte[] {0x55}), stored.size() - 5);
    }
    assertThat(file.read()).isEmpty();
  }

  /// @param isCompacted whether the committed entries have left memory
  private static LogOutline outline(List<Entry> log, int commit, boolean isCompacted) {
    LogOutline whole = LogOutlines.of(new LogContents(0, 0, log, commit, 0, false), List.of(), 0);
    LogContents rest =
        new LogContents(commit, log.get(commit - 1).term(), log.subList(commit, log.size()), 0, 0, false);
    return isCompacted ? LogOutlines.of(rest, LogOutlines.committedRuns(whole), commit) : whole;
  }

  private static List<List<Entry>> continuations(List<Entry> start, String history) {
    long firstTerm = start.getLast().term() + 1;
    List<List<Entry>> all = new ArrayList<>();
    for (List<Integer> lengths : Combinations.of(List.of(0, 1, 2, 3), (int) (LAST_TERM - firstTerm + 1))) {
      List<Entry> log = start;
      for (int i = 0; i < lengths.size(); i++) {
        log = append(log, firstTerm + i, lengths.get(i), history);
      }
      all.add(log);
    }
    return all;
  }

  private static List<Entry> append(List<Entry> start, long term, int count, String history) {
    List<Entry> log = new ArrayList<>(start);
    for (int i = 0; i < count; i++) {
      log.add(Entry.normal(term, log.size() + 1L, i == 0 ? Bytes.EMPTY : Bytes.utf8(history + log.size())));
    }
    return log;
  }
}
