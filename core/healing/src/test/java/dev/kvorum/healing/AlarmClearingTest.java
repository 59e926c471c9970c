package dev.kvorum.healing;

import static dev.kvorum.healing.HealingFixtures.HEALING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberAddResponse;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.member.LiveCluster;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AlarmClearingTest {
  @TempDir Path directory;

  private static void change(LiveMember live, AlarmRequest.AlarmAction action, long id, AlarmType type)
      throws Exception {
    live.alarm(AlarmRequest.newBuilder().setAction(action).setMemberID(id).setAlarmValue(type.number()).build());
  }

  /// `NOSPACE` has at least the delay of `CORRUPT`, so its end shows that the member has decided on both.
  private static List<AlarmMember> alarmsAfterNoSpace(LiveMember live, long id) throws Exception {
    change(live, AlarmRequest.AlarmAction.ACTIVATE, id, AlarmType.NOSPACE);
    live.alarm(AlarmRequest.getDefaultInstance());
    Await.until("room", () -> !live.member.alarms().contains(new AlarmMember(id, AlarmType.NOSPACE)));
    live.alarm(AlarmRequest.getDefaultInstance());
    return live.member.alarms();
  }

  @Test
  void corruptIsClearedOnlyWhenItNamesNothingButRemovedMembers() throws Exception {
    MemberConfig config =
        LiveMember.config(directory)
            .withRaft(raft -> raft.withTickNanos(TimeUnit.MILLISECONDS.toNanos(2)))
            .withCluster(cluster -> cluster.withStrictReconfigCheck(false))
            .withHealing(HealingOptions::withSelfHeal);
    try (LiveMember live = LiveMember.start(config, HEALING)) {
      var add = MemberAddRequest.newBuilder().addAllPeerURLs(LiveCluster.urls("other")).setIsLearner(true).build();
      var added = LiveMember.call(reply -> live.member.cluster().memberAdd(add, Caller.LOCAL, reply));
      long other = MemberAddResponse.parseFrom(LiveMember.await(added)).getMember().getID();
      change(live, AlarmRequest.AlarmAction.ACTIVATE, other, AlarmType.CORRUPT);
      assertThat(alarmsAfterNoSpace(live, other)).hasSize(1);

      change(live, AlarmRequest.AlarmAction.ACTIVATE, 0, AlarmType.CORRUPT);
      var remove = MemberRemoveRequest.newBuilder().setID(other).build();
      LiveMember.ask(reply -> live.member.cluster().memberRemove(remove, Caller.LOCAL, reply));
      assertThat(alarmsAfterNoSpace(live, other)).hasSize(2);

      change(live, AlarmRequest.AlarmAction.DEACTIVATE, 0, AlarmType.CORRUPT);
      Await.until("no alarm", () -> live.member.alarms().isEmpty());
      assertThat(live.put("k", "v")).isEqualTo(2);
    }
  }
}
