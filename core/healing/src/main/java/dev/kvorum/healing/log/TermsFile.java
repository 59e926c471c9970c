package dev.kvorum.healing.log;

import dev.kvorum.api.healingpb.StoredTerms;
import dev.kvorum.api.healingpb.TermRun;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// The file `member/terms`: the committed runs of the member's log, which outlast the entries.
public record TermsFile(Disk disk, MemberConfig config, long clusterId, long memberId) {
  private static final int BYTES_MAX = 1 << 20;

  private Path path() {
    return config.memberDir().resolve("terms");
  }

  /// Empty if the file is missing, unreadable or of another member. The member then only knows less of its past.
  public List<TermRun> read() {
    try (DiskFile file = disk.open(path(), Disk.OpenMode.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(file.size(), Integer.BYTES, BYTES_MAX));
      file.readFully(bytes, 0);
      byte[] content = Arrays.copyOf(bytes.array(), bytes.capacity() - Integer.BYTES);
      StoredTerms stored = StoredTerms.parseFrom(content);
      boolean isOwn = stored.getClusterId() == clusterId && stored.getMemberId() == memberId;
      return isOwn && bytes.getInt(content.length) == Bytes.crc32c(content) ? stored.getRunsList() : List.of();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  void write(List<TermRun> runs) throws IOException {
    byte[] content =
        StoredTerms.newBuilder().setClusterId(clusterId).setMemberId(memberId).addAllRuns(runs).build().toByteArray();
    ByteBuffer bytes = ByteBuffer.allocate(content.length + Integer.BYTES);
    Path temporary = path().resolveSibling("terms.tmp");
    disk.delete(temporary);
    try (DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE_NEW)) {
      file.write(bytes.put(content).putInt(Bytes.crc32c(content)).flip(), 0);
      file.sync();
    }
    disk.rename(temporary, path());
    disk.syncDirectory(config.memberDir());
  }
}
