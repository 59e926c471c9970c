package dev.kvorum.healing.compare;

import static dev.kvorum.state.membership.MembershipView.isMajority;

import dev.kvorum.api.healingpb.Copy;
import dev.kvorum.api.healingpb.RecordAnswer;
import dev.kvorum.api.healingpb.RecordHash;
import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A difference between members, and which member holds the right data. Only independent witnesses count towards a
/// majority, because a leader's wrong value would otherwise outvote the right one through its copies.
///
/// @param why names members, keys and revisions, but no value
record Mismatch(Verdict verdict, String why) {
  private static final String COPY = ", whose data is an unconfirmed copy of a leader's";

  /// A member that differs from this member.
  ///
  /// @param group the members that have its data
  /// @param isIndependent whether its data is more than a copy of another member's
  private record Witness(List<Long> group, boolean isIndependent, String difference) {}

  enum Verdict {
    THIS_MEMBER_DIFFERS("a majority of the voters agrees against this member, so this member stops serving its data"),
    OTHER_MEMBER_DIFFERS(
        "a majority of the voters has the data of this member; a member that differs stops serving when its own"
            + " comparison finds the difference, and must be replaced"),
    NO_MAJORITY(
        "no majority of the voters is known to agree independently, so this member keeps its data; start any member"
            + " that is down, or else read the keys from each member (etcdctl get --consistency=s --rev), decide which"
            + " data is right, and replace the other members or restore a backup (with --cluster-commands on all"
            + " members: `etcdctl cluster restore`)");

    final String next;

    Verdict(String next) {
      this.next = next;
    }
  }

  /// The difference that two comparisons of a slice have shown.
  ///
  /// @param second has the lists of records
  /// @return null if no present member differs in both comparisons
  static @Nullable Mismatch of(long self, MembershipView membership, SliceResult first, SliceResult second) {
    List<Long> differing =
        membership.members().stream()
            .map(ClusterMember::id)
            .filter(first.differing()::contains)
            .filter(second.differing()::contains)
            .toList();
    if (differing.isEmpty()) {
      return null;
    }
    Map<Long, Witness> witnesses = new TreeMap<>();
    for (long id : differing) {
      SliceAnswer answer = second.answerOf(id);
      List<Long> group = differing.stream().filter(second.agreeingWith(id)::contains).toList();
      long changed = Differences.firstChanged(second.own(), answer);
      boolean isIndependent = !answer.hasCopy() || isChecked(answer.getCopy(), changed);
      witnesses.put(id, new Witness(group, isIndependent, Differences.describe(second, id)));
    }
    List<Long> supporters =
        first.agreeing().stream().filter(id -> !first.answerOf(id).hasCopy()).collect(Collectors.toList());
    if (!first.own().hasCopy()) {
      supporters.add(self);
    }
    return decide(membership, membership.voterIds(), witnesses, supporters);
  }

  /// The same for one record. A record is never rewritten, so one comparison is enough.
  ///
  /// @param answers with that of this member
  static @Nullable Mismatch ofRecord(long self, MembershipView membership, Map<Long, RecordAnswer> answers) {
    RecordAnswer own = answers.get(self);
    if (own == null || !own.hasRecord()) {
      return null;
    }
    Map<Long, Witness> witnesses = new TreeMap<>();
    List<Long> supporters = new ArrayList<>();
    answers.forEach(
        (id, answer) -> {
          RecordHash record = answer.getRecord();
          boolean isIndependent = !answer.hasCopy() || isChecked(answer.getCopy(), record.getId().getMain());
          if (answer.hasRecord() && !record.equals(own.getRecord())) {
            List<Long> group = idsOf(answers, other -> record.equals(other.getRecord()));
            witnesses.put(id, new Witness(group, isIndependent, Differences.difference(own.getRecord(), record)));
          } else if (answer.hasRecord() && isIndependent) {
            supporters.add(id);
          }
        });
    for (long id : idsOf(answers, RecordAnswer::getHasMajority)) {
      Witness witness = witnesses.get(id);
      if (witness != null) {
        return new Mismatch(Verdict.THIS_MEMBER_DIFFERS, describe(membership, List.of(id), witness));
      }
    }
    List<Long> voters = latestVoters(membership, own, answers);
    return witnesses.isEmpty() ? null : decide(membership, voters, witnesses, supporters);
  }

  /// The voters of the member that has applied most. A majority of an outdated list can be a minority of them.
  private static List<Long> latestVoters(MembershipView membership, RecordAnswer own, Map<Long, RecordAnswer> answers) {
    return answers.values().stream()
        .filter(other -> other.getAppliedIndex() > own.getAppliedIndex())
        .max(Comparator.comparingLong(RecordAnswer::getAppliedIndex))
        .map(RecordAnswer::getVoterIdsList)
        .orElse(membership.voterIds());
  }

  private static <T> List<Long> idsOf(Map<Long, T> byId, Predicate<T> condition) {
    return byId.entrySet().stream().filter(each -> condition.test(each.getValue())).map(Map.Entry::getKey).toList();
  }

  private static boolean isChecked(Copy copy, long revision) {
    return revision <= copy.getCheckedRevision();
  }

  /// @param against the members that differ from this member
  /// @param supporters the independent witnesses that have this member's data
  private static Mismatch decide(
      MembershipView membership, List<Long> voters, Map<Long, Witness> against, List<Long> supporters) {
    List<Long> independent = idsOf(against, Witness::isIndependent);
    for (Witness witness : against.values()) {
      if (isMajority(voters, id -> witness.group().contains(id) && independent.contains(id))) {
        return new Mismatch(Verdict.THIS_MEMBER_DIFFERS, describe(membership, witness.group(), witness));
      }
    }
    return new Mismatch(
        isMajority(voters, supporters::contains) ? Verdict.OTHER_MEMBER_DIFFERS : Verdict.NO_MAJORITY,
        against.entrySet().stream()
            .map(each -> describe(membership, List.of(each.getKey()), each.getValue()))
            .collect(Collectors.joining("; ")));
  }

  private static String describe(MembershipView membership, List<Long> ids, Witness witness) {
    String names =
        ids.stream()
            .map(id -> Objects.requireNonNullElse(membership.member(id), ClusterMember.voter(id, List.of())))
            .map(ClusterMember::describe)
            .collect(Collectors.joining(" and "));
    return "this member differs from " + names + (witness.isIndependent() ? "" : COPY) + ": " + witness.difference();
  }
}
