package dev.kvorum.member.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.corruption.RestoreComparison.Result;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The member has hashed revision 100, compacted at 50, as 7. After the answers it is at revision 120.
class RestoreComparisonTest {
  private static final ClusterMember OTHER = ClusterMember.voter(2, List.of("http://other:2380"));
  private static final KeyHash OWN = new KeyHash(100, 7, 50, 100);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the same keys, 100, 7, 50, SAME",
    "writes during the comparison, 120, 7, 50, SAME",
    "other keys at the same revision, 100, 8, 50, DIFFERENT",
    "revisions that this member never reaches, 121, 7, 50, DIFFERENT",
    "a compaction during the comparison, 110, 8, 90, SAME",
    "a compaction and revisions that this member never reaches, 121, 8, 90, DIFFERENT"
  })
  void aHashDecides(String situation, long revision, int hash, long compactRevision, Result expected) {
    Survey.Answer<KeyHash> answer = new Survey.Given<>(OTHER, new KeyHash(revision, hash, compactRevision, 100));

    assertThat(new RestoreComparison(OWN, 120, 50).with(answer)).as(situation).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "FUTURE_REV, 50, DIFFERENT", "COMPACTED, 50, DIFFERENT", "COMPACTED, 110, UNKNOWN", "TIMEOUT, 50, UNKNOWN"
  })
  void aRefusalDecidesOnlyIfTheSameHistoryRulesItOut(EtcdError error, long laterCompactRevision, Result expected) {
    Survey.Answer<KeyHash> answer = new Survey.Missing<>(OTHER, EtcdException.of(error));

    assertThat(new RestoreComparison(OWN, 120, laterCompactRevision).with(answer)).isEqualTo(expected);
  }
}
