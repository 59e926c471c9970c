package dev.kvorum.member.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusNote;
import dev.kvorum.member.peer.NoteExchange.OwnStatus;
import dev.kvorum.member.peer.NoteExchange.Told;
import org.junit.jupiter.api.Test;

/// The times are those of Ann's clock. Bob's is [#BOB] ahead.
class NoteExchangeTest {
  private static final long VALID = 750;
  private static final long BOB = 1_000_000;
  private static final OwnStatus ANN = OwnStatus.of(status(1, 1));
  private static final MemberStatus FIRST = status(2, 1);
  private static final MemberStatus SECOND = status(2, 2);

  private NoteExchange ann = new NoteExchange(VALID);
  private final NoteExchange bob = new NoteExchange(VALID);

  private static MemberStatus status(long id, long appliedIndex) {
    return MemberStatus.newBuilder().setMemberId(id).setAppliedIndex(appliedIndex).build();
  }

  /// Ann's note takes 10.
  private void annSends(long at) {
    bob.take(ann.next(ANN, at), BOB + at + 10);
  }

  private StatusNote bobSends(MemberStatus status, long at) {
    return bob.next(OwnStatus.of(status), BOB + at);
  }

  @Test
  void aNoteShowsTheRoundTripWhateverTheClocksShow() {
    annSends(0);

    assertThat(ann.take(bobSends(FIRST, 300), 320)).isEqualTo(new Told(FIRST, 320 - 30));
  }

  @Test
  void aStatusIsRepeatedUntilItHasArrivedAndThenOnlyAfterAChange() {
    annSends(0);
    assertThat(bobSends(FIRST, 100).getStatus()).isNotEmpty(); // lost
    ann.take(bobSends(FIRST, 600), 610);
    annSends(700);

    StatusNote unchanged = bobSends(FIRST, 800);
    assertThat(unchanged.getStatus()).isEmpty();
    assertThat(ann.take(unchanged, 810)).isEqualTo(new Told(FIRST, 790));
    assertThat(ann.take(bobSends(SECOND, 900), 910)).isEqualTo(new Told(SECOND, 890));
  }

  @Test
  void aRestartedMemberGetsTheStatusAgain() {
    annSends(0);
    ann.take(bobSends(FIRST, 100), 110);
    annSends(200);

    ann = new NoteExchange(VALID);
    assertThat(ann.take(bobSends(FIRST, 300), 310)).isNull();
    annSends(400);
    assertThat(ann.take(bobSends(FIRST, 500), 510)).isEqualTo(new Told(FIRST, 490));
  }

  @Test
  void aLinkThatWorksInOneDirectionProvesNothing() {
    assertThat(ann.take(bobSends(FIRST, 0), 10)).isNull();
    annSends(100);
    assertThat(ann.take(bobSends(FIRST, 200), 210)).isNotNull();

    assertThat(ann.take(bobSends(FIRST, 111 + VALID), 121 + VALID)).isNull();
  }

  @Test
  void aNoteThatHasWaitedDuringAPauseProvesNothing() {
    annSends(0);

    assertThat(ann.take(bobSends(FIRST, 100), 100 + VALID)).isNull();
  }

  @Test
  void aStatusIsNeverFromTheFuture() {
    annSends(0);

    assertThat(ann.take(bobSends(FIRST, 500), 450)).isEqualTo(new Told(FIRST, 450));
    assertThat(ann.take(bobSends(FIRST, 500), -1_000)).isNull();
  }

  @Test
  void anUnreadableStatusProvesNothing() {
    annSends(0);
    StatusNote note = bobSends(FIRST, 100).toBuilder().setStatus(ByteString.copyFromUtf8("?")).build();

    assertThat(ann.take(note, 110)).isNull();
  }
}
