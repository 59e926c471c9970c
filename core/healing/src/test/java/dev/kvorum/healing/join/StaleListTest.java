package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.config;
import static dev.kvorum.healing.join.TestMembers.urls;
import static dev.kvorum.healing.join.TestMembers.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Disk;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The list has five addresses.
class StaleListTest {
  private final MemberConfig config = config(1, 5);
  private final Disk disk = new MemoryDisk();

  private StaleList restart() throws IOException {
    disk.createDirectories(config.memberDir());
    return new StaleList(disk, config);
  }

  @Test
  void addressesThatHaveNotJoinedYetAreNotRecorded() throws IOException {
    restart().record(voters(3));

    assertThat(restart().read(voters(3))).isEmpty();
  }

  @Test
  void removalsAddUpAcrossRestarts() throws IOException {
    StaleList first = restart();
    first.record(voters(5));
    first.record(voters(4));
    StaleList second = restart();
    second.record(voters(4));
    second.record(voters(3));

    assertThat(restart().read(voters(3))).containsExactly(urls(4), urls(5));
  }
}
