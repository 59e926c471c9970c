package dev.kvorum.member.quota;

import static dev.kvorum.member.quota.Writes.isAccepted;
import static dev.kvorum.member.quota.Writes.keysMax;
import static dev.kvorum.member.quota.Writes.put;
import static dev.kvorum.member.quota.Writes.send;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.LiveCluster;
import dev.kvorum.member.LiveMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuotaClusterTest {
  private static final int LIMIT = 10;

  @AutoClose private LiveCluster cluster;

  @BeforeEach
  void found(@TempDir Path directory) throws Exception {
    cluster = LiveCluster.found(directory, 3, config -> config);
    cluster.members.forEach(live -> Writes.limit(live.member.quotas(), keysMax("/a/", LIMIT)));
  }

  private List<LiveMember> followers() {
    LiveMember leader = cluster.leader();
    return cluster.members.stream().filter(live -> live != leader).toList();
  }

  @Test
  void eachMemberCanFillTheFreeRoomOnceAndNoMore() throws Exception {
    for (int i = 0; i < 4; i++) {
      cluster.leader().put("/a/" + i, "");
    }
    cluster.awaitApplied();
    cluster.members.forEach(live -> Writes.awaitCurrent(live.member.quotas()));
    followers().forEach(live -> cluster.network.holdBack(live.member.memberId()));
    List<CompletableFuture<byte[]>> answers = new ArrayList<>();
    for (LiveMember live : cluster.members) {
      for (int i = 0; i < 100; i++) {
        answers.add(send(live, put("/a/" + live.member.memberId() + "/" + i)));
      }
    }
    cluster.network.heal();
    assertThat(Writes.countAccepted(answers)).isEqualTo(3 * (LIMIT - 4));
    cluster.awaitApplied();
    for (LiveMember live : cluster.members) {
      assertThat(isAccepted(send(live, put("/a/more")))).isFalse();
      assertThat(live.member.quotas().status().getFirst().used().keys()).isEqualTo(4 + 3 * (LIMIT - 4));
    }
  }

  @Test
  void aFollowerCatchesUpWithADeletionBeforeItRefuses() throws Exception {
    for (int i = 0; i < LIMIT; i++) {
      cluster.leader().put("/a/" + i, "");
    }
    cluster.awaitApplied();
    LiveMember late = followers().getFirst();
    cluster.network.holdBack(late.member.memberId());
    cluster.leader().delete("/a/0");
    CompletableFuture<byte[]> answer = send(late, put("/a/new"));
    cluster.network.heal();
    assertThat(isAccepted(answer)).isTrue();
  }
}
