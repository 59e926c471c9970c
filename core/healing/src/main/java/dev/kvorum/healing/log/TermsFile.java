package dev.kvorum.healing.log;

import dev.kvorum.api.healingpb.StoredTerms;
import dev.kvorum.api.healingpb.TermRun;
import dev.kvorum.env.Disk;
import dev.kvorum.member.bootstrap.CheckedFile;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.util.List;

/// The file `member/terms`: the committed runs of the member's log, which outlast the entries.
public record TermsFile(Disk disk, MemberConfig config, long clusterId, long memberId) {
  private CheckedFile file() {
    return new CheckedFile(disk, config.memberDir().resolve("terms"));
  }

  /// Empty if the file is missing, unreadable or of another member. The member then only knows less of its past.
  public List<TermRun> read() {
    try {
      StoredTerms stored = StoredTerms.parseFrom(file().read());
      return stored.getClusterId() == clusterId && stored.getMemberId() == memberId ? stored.getRunsList() : List.of();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  void write(List<TermRun> runs) throws IOException {
    file().write(
        StoredTerms.newBuilder().setClusterId(clusterId).setMemberId(memberId).addAllRuns(runs).build().toByteArray());
  }
}
