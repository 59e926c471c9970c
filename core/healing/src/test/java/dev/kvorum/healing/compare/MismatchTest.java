package dev.kvorum.healing.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.Copy;
import dev.kvorum.api.healingpb.RecordAnswer;
import dev.kvorum.api.healingpb.RecordHash;
import dev.kvorum.api.healingpb.RecordId;
import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.api.healingpb.SliceHash;
import dev.kvorum.member.apply.AppliedPosition;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MismatchTest {
  private static final AppliedPosition OWN = new AppliedPosition(100, 50, 10);

  /// One letter for each member, this member first. Equal letters are equal hashes, `-` is no hash, and an
  /// upper-case letter is a learner.
  @ParameterizedTest
  @CsvSource({
    "abb, abb, THIS_MEMBER_DIFFERS",
    "abbbc, abbbc, THIS_MEMBER_DIFFERS",
    "Abb-, Abb-, THIS_MEMBER_DIFFERS",
    "aab, aab, OTHER_MEMBER_DIFFERS",
    "aBB, aBB, OTHER_MEMBER_DIFFERS",
    "ab, ab, NO_MAJORITY",
    "abc, abc, NO_MAJORITY",
    "aabb, aabb, NO_MAJORITY",
    "abb--, abb--, NO_MAJORITY",
    "ab-B, ab-B, NO_MAJORITY",
    "ab-, abb, NO_MAJORITY",
    "abb, ab-, NO_MAJORITY",
    "abb, abc, NO_MAJORITY",
    "abb, aaa,",
    "abb, a--,",
    "abb, -bb,"
  })
  void onlyAQuorumOfOtherVotersThatDiffersTwiceDecidesAgainstThisMember(
      String first, String second, Mismatch.@Nullable Verdict expected) {
    assertThat(verdict(first, second)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void thisMemberIsFoundWrongExactlyIfAMajorityOfOthersAgreesAgainstItTwice(int size) {
    List<String> polls =
        Combinations.of(List.of("a", "b", "c", "-"), size - 1).stream().map(all -> "a" + String.join("", all)).toList();
    MembershipView membership = membership(polls.getFirst());
    Map<String, SliceResult> results = new TreeMap<>();
    polls.forEach(poll -> results.put(poll, result(poll)));
    for (var firstPoll : results.entrySet()) {
      for (var secondPoll : results.entrySet()) {
        String first = firstPoll.getKey();
        String second = secondPoll.getKey();
        Mismatch found = Mismatch.of(1, membership, firstPoll.getValue(), secondPoll.getValue());
        String repeated =
            IntStream.range(1, size)
                .filter(i -> first.charAt(i) == 'b' || first.charAt(i) == 'c')
                .mapToObj(i -> second.substring(i, i + 1))
                .collect(Collectors.joining());
        boolean isOutvoted =
            "bc".chars().anyMatch(hash -> repeated.chars().filter(each -> each == hash).count() > size / 2);

        assertThat(found != null && found.verdict() == Mismatch.Verdict.THIS_MEMBER_DIFFERS)
            .as("%s, then %s", first, second)
            .isEqualTo(isOutvoted);
      }
    }
  }

  /// `c` has the hash `b` as an unconfirmed copy. `d` is such a copy, too, but its own earlier database had the record.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void copiesAreNoWitnessesAgainstThisMember(int size) {
    for (List<String> others : Combinations.of(List.of("a", "b", "c", "d", "-"), size - 1)) {
      Map<Long, RecordAnswer> records = new TreeMap<>();
      Map<Long, SliceAnswer> slices = new TreeMap<>();
      for (String kind : Stream.concat(Stream.of("a"), others.stream()).toList()) {
        long hash = kind.equals("a") ? 1 : 2;
        RecordHash record = RecordHash.newBuilder().setId(RecordId.newBuilder().setMain(7)).setHash(hash).build();
        RecordAnswer.Builder one = RecordAnswer.newBuilder();
        SliceAnswer.Builder slice = answer('-').toBuilder();
        if (!kind.equals("-")) {
          one.setRecord(record);
          slice.setSlice(SliceHash.newBuilder().setHash(hash).addRecords(record));
        }
        if (kind.equals("c") || kind.equals("d")) {
          one.setCopy(Copy.newBuilder().setCheckedRevision(kind.equals("c") ? 6 : 7));
          slice.setCopy(one.getCopy());
        }
        records.put(records.size() + 1L, one.build());
        slices.put(slices.size() + 1L, slice.build());
      }
      SliceAnswer own = Objects.requireNonNull(slices.remove(1L));
      SliceResult result = new SliceResult(RevisionRange.of(0, 50), OWN, OWN, own, slices);
      MembershipView membership = membership("a".repeat(size));
      boolean isOutvoted = Collections.frequency(others, "b") + Collections.frequency(others, "d") > size / 2;

      for (Mismatch found :
          Arrays.asList(Mismatch.of(1, membership, result, result), Mismatch.ofRecord(1, membership, records))) {
        assertThat(found != null && found.verdict() == Mismatch.Verdict.THIS_MEMBER_DIFFERS)
            .as("%s", others)
            .isEqualTo(isOutvoted);
      }
    }
  }

  /// This member is a learner at index 10. All voters of its list have another record.
  @ParameterizedTest
  @CsvSource({
    "Ab, 1, 20, false, true", "Ab, 3, 20, false, false", "Ab, 3, 20, true, true", "Ab, 3, 5, false, true",
    "Abbb, 5, 20, false, true", "Abbb, 7, 20, false, false", "Abbb, 7, 20, true, true"
  })
  void aMajorityCountsByTheLatestListOfVoters(
      String letters, int theirVoters, long theirIndex, boolean hasMajority, boolean differs) {
    RecordAnswer.Builder own = RecordAnswer.newBuilder().setRecord(RecordHash.newBuilder().setHash(1));
    RecordAnswer.Builder other = RecordAnswer.newBuilder().setRecord(RecordHash.newBuilder().setHash(2));
    other.setAppliedIndex(theirIndex).setHasMajority(hasMajority);
    IntStream.range(0, theirVoters).forEach(i -> other.addVoterIds(i + 2L));
    Map<Long, RecordAnswer> answers = new TreeMap<>(Map.of(1L, own.setAppliedIndex(10).build()));
    membership(letters).voters().forEach(voter -> answers.put(voter.id(), other.build()));

    Mismatch found = Mismatch.ofRecord(1, membership(letters), answers);

    assertThat(found != null && found.verdict() == Mismatch.Verdict.THIS_MEMBER_DIFFERS).isEqualTo(differs);
  }

  /// This member is a copy with the hash `a`. `c` is another copy with that hash.
  @ParameterizedTest
  @CsvSource({"a, true", "aa, true", "acc, true", "aa-, false", "aab, false", "aaab-, true", "aac--, false"})
  void aCopyIsConfirmedByAllVotersOrByTwoIndependentOnes(String hashes, boolean isConfirmed) {
    SliceResult result = result(hashes.replace('c', 'a'));
    result.others().replaceAll(
        (id, answer) ->
            hashes.charAt(id.intValue() - 1) == 'c'
                ? answer.toBuilder().setCopy(Copy.getDefaultInstance()).build()
                : answer);
    assertThat(result.confirms(1, membership(hashes))).isEqualTo(isConfirmed);
  }

  private static Mismatch.@Nullable Verdict verdict(String first, String second) {
    Mismatch mismatch = Mismatch.of(1, membership(first), result(first), result(second));
    return mismatch == null ? null : mismatch.verdict();
  }

  private static MembershipView membership(String letters) {
    List<ClusterMember> members = new ArrayList<>();
    for (int i = 0; i < letters.length(); i++) {
      members.add(new ClusterMember(i + 1, List.of(), Character.isUpperCase(letters.charAt(i)), "m" + i, List.of()));
    }
    return new MembershipView(members, List.of(), null, DowngradeInfo.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "100, 50, 10, false", "90, 50, 10, false", "90, 45, 0, false", "110, 55, 55, false",
    "100, 49, 10, true", "100, 50, 11, true", "90, 51, 10, true", "110, 49, 10, true"
  })
  void revisionsMustGrowWithTheLogIndex(long index, long revision, long compacted, boolean contradicts) {
    assertThat(new AppliedPosition(index, revision, compacted).contradicts(OWN)).isEqualTo(contradicts);
  }

  private static SliceResult result(String hashes) {
    Map<Long, SliceAnswer> others = new TreeMap<>();
    for (int i = 1; i < hashes.length(); i++) {
      others.put(i + 1L, answer(hashes.charAt(i)));
    }
    return new SliceResult(RevisionRange.of(0, 50), OWN, OWN, answer(hashes.charAt(0)), others);
  }

  private static SliceAnswer answer(char hash) {
    SliceAnswer.Builder answer = SliceAnswer.newBuilder().setIndex(100).setRevision(50).setCompactRevision(10);
    if (hash != '-') {
      answer.setSlice(SliceHash.newBuilder().setHash(Character.toLowerCase(hash)));
    }
    return answer.build();
  }
}
