package dev.kvorum.sim.judge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.raft.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class VoteJudgeTest {
  private static final long VOTER = 1;
  private static final long TERM = 8;

  private final List<String> findings = new ArrayList<>();
  private final BiConsumer<String, String> found = (promise, how) -> findings.add(how);
  private final VoteJudge judge = new VoteJudge(found, new LogJudge(found), id -> "m" + id, vote -> 0);

  @Test
  void aCandidateMayNotVoteForAnotherInItsTerm() {
    campaign();
    voteFor(2);

    assertThat(findings).containsExactly("m1 votes in term 8 for m2, having voted for m1");
  }

  @Test
  void anOldCopyMayVoteOnceInATermThatItHasLost() {
    campaign();
    assertThat(judge.forgetLostCandidacies(VOTER, TERM - 1, term -> false)).isTrue();
    voteFor(2);
    voteFor(3);

    assertThat(findings).containsExactly("m1 votes in term 8 for m3, having voted for m2");
  }

  @Test
  void anOldCopyMayNotVoteInATermThatItHasWon() {
    campaign();
    assertThat(judge.forgetLostCandidacies(VOTER, TERM - 1, term -> term == TERM)).isFalse();
    voteFor(2);

    assertThat(findings).containsExactly("m1 votes in term 8 for m2, having voted for m1");
  }

  @Test
  void anOldCopyMayNotForgetACandidacyThatItRecords() {
    campaign();
    assertThat(judge.forgetLostCandidacies(VOTER, TERM, term -> false)).isFalse();
    voteFor(2);

    assertThat(findings).containsExactly("m1 votes in term 8 for m2, having voted for m1");
  }

  @Test
  void anOldCopyMayNotForgetItsVoteForAnother() {
    voteFor(2);
    assertThat(judge.forgetLostCandidacies(VOTER, TERM - 1, term -> false)).isFalse();
    voteFor(3);

    assertThat(findings).containsExactly("m1 votes in term 8 for m3, having voted for m2");
  }

  private void campaign() {
    judge.sent(new Message.Vote(2, VOTER, TERM, 0, 0, Bytes.EMPTY));
  }

  private void voteFor(long candidate) {
    judge.sent(new Message.VoteResponse(candidate, VOTER, TERM, false));
  }
}
