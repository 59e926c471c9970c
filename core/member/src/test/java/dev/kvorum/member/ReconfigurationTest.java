package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.MemberUpdateRequest;
import dev.kvorum.api.etcdserverpb.MemberUpdateResponse;
import dev.kvorum.member.request.Caller;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes of members as programs make them: without a pause.
class ReconfigurationTest {
  private static final int CHANGES = 200;

  @TempDir Path directory;

  @Test
  void aChangeMayFollowTheMomentTheLastIsAnswered() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      for (int i = 0; i < CHANGES; i++) {
        byte[] answer = LiveMember.await(move(live, "http://here:1").thenCompose(_ -> move(live, "http://there:1")));
        assertThat(MemberUpdateResponse.parseFrom(answer).getMembers(0).getPeerURLs(0)).isEqualTo("http://there:1");
      }
    }
  }

  /// etcd takes it, and all its other members end.
  @Test
  void noMemberIsMovedToWhatIsNoAddress() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      assertThatThrownBy(() -> LiveMember.await(move(live, "nowhere")))
          .hasStackTraceContaining("etcdserver: given member URLs are invalid");
    }
  }

  @Test
  void thatNobodyHasTheIdIsSaidBeforeWhatIsWrongWithTheAddress() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      MemberUpdateRequest update = MemberUpdateRequest.newBuilder().setID(7).build();
      CompletableFuture<byte[]> answer =
          LiveMember.call(reply -> live.member.cluster().memberUpdate(update, Caller.LOCAL, reply));
      assertThatThrownBy(() -> LiveMember.await(answer)).hasStackTraceContaining("etcdserver: member not found");
    }
  }

  private static CompletableFuture<byte[]> move(LiveMember live, String url) {
    MemberUpdateRequest update =
        MemberUpdateRequest.newBuilder().setID(live.member.memberId()).addPeerURLs(url).build();
    return LiveMember.call(reply -> live.member.cluster().memberUpdate(update, Caller.LOCAL, reply));
  }
}
