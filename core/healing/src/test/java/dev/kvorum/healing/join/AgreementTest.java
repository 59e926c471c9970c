package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.learner;
import static dev.kvorum.healing.join.TestMembers.voter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgreementTest {
  /// One letter for each member, the leader first. Equal letters are equal hashes, `c` is a hash after another
  /// compaction, and `-` is none.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void agreementNeedsAQuorumWithTheLeadersKeysAndNoMemberWithOtherKeys(int size) {
    for (List<Character> hashes : Combinations.of(List.of('a', 'b', 'c', '-'), size)) {
      for (boolean isLastLearner : List.of(false, true)) {
        char own = hashes.getFirst();
        long different = own == 'a' || own == 'b' ? Collections.frequency(hashes, own == 'a' ? 'b' : 'a') : 0;
        boolean hasQuorum = own != '-' && Collections.frequency(hashes, own) > size / 2;

        Agreement agreement = Agreement.of(1, survey(hashes, isLastLearner), size / 2 + 1);

        assertThat(agreement.different()).as("%s", hashes).hasSize((int) different);
        assertThat(agreement.isProven())
            .as("%s", hashes)
            .isEqualTo(different == 0 && hasQuorum && (!isLastLearner || hashes.getLast() == own));
      }
    }
  }

  private static Survey<KeyHash> survey(List<Character> hashes, boolean isLastLearner) {
    List<Survey.Answer<KeyHash>> answers = new ArrayList<>();
    for (char hash : hashes) {
      long id = answers.size() + 1L;
      ClusterMember member = isLastLearner && id == hashes.size() ? learner(id) : voter(id);
      answers.add(
          hash == '-'
              ? new Survey.Missing<>(member, EtcdException.of(EtcdError.TIMEOUT))
              : new Survey.Given<>(member, new KeyHash(50, hash, hash == 'c' ? 20 : 10, 50)));
    }
    return new Survey<>(answers);
  }
}
