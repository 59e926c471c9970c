package dev.kvorum.healing.succession;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.Digests;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StagedDataTest {
  private static final Path TARGET = Path.of("/data/db");

  private final MemoryDisk disk = new MemoryDisk();
  private final MemberConfig config = MemberConfig.of("m", Path.of("/data"));

  private StagedData upload(String content) throws IOException {
    disk.createDirectories(config.memberDir());
    ByteString sha256 = ByteString.copyFrom(Digests.sha256().digest(copyFromUtf8(content).toByteArray()));
    Plan.Builder plan = Plan.newBuilder();
    plan.getResultBuilder().getCommandBuilder().setSnapshotBytes(content.length()).setSnapshotSha256(sha256);
    return new StagedData(disk, config, plan.build());
  }

  @Test
  void onlyTheNextPartCountsAndTheSameCommandResumes() throws IOException {
    assertThat(upload("abcd").append(0, copyFromUtf8("ab"))).isEqualTo(2);
    assertThat(upload("abcd").append(0, copyFromUtf8("xx"))).isEqualTo(2);
    assertThat(upload("abcd").append(3, copyFromUtf8("d"))).isEqualTo(2);
    assertThat(upload("abcd").append(2, copyFromUtf8("cde"))).isEqualTo(2);
    assertThat(upload("abcd").append(2, copyFromUtf8("cd"))).isEqualTo(4);
    upload("abcd").requireChecksum();
    upload("abcd").moveTo(TARGET);
    assertThat(disk.size(TARGET)).isEqualTo(4);
  }

  @Test
  void anotherSnapshotReplacesTheUploadAndOtherContentIsRefused() throws IOException {
    upload("abcd").append(0, copyFromUtf8("ab"));
    upload("ef").append(0, copyFromUtf8("ex"));
    assertThat(disk.list(config.memberDir())).hasSize(1);
    assertThatThrownBy(() -> upload("ef").requireChecksum()).hasMessageContaining("checksum does not match");
  }
}
