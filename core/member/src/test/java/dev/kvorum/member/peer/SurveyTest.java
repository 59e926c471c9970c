package dev.kvorum.member.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SurveyTest {
  private final List<ClusterMember> members =
      Stream.of(3, 1, 2).map(id -> ClusterMember.voter(id, List.of("http://m" + id))).toList();
  private final List<Reply<Long>> replies = new ArrayList<>();
  private final List<Survey<Long>> ended = new ArrayList<>();

  @Test
  void aSurveyEndsWithTheLastAnswerAndKeepsTheOrderOfTheMembers() {
    List<Long> heard = new ArrayList<>();
    Survey.<Long>take(
        members, (_, reply) -> replies.add(reply), Runnable::run, each -> heard.add(each.member().id()), ended::add);

    replies.get(2).refuse(EtcdException.of(GrpcCode.UNIMPLEMENTED, "404"));
    replies.get(1).complete(7L);
    assertThat(heard).containsExactly(2L, 1L);
    assertThat(ended).isEmpty();
    replies.get(0).complete(3L);

    Survey<Long> survey = ended.getFirst();
    assertThat(survey.answers()).map(Survey.Answer::member).isEqualTo(members);
    assertThat(survey.values()).isEqualTo(Map.of(1L, 7L, 3L, 3L));
    assertThat(survey.missing()).singleElement().matches(one -> one.why().code() == GrpcCode.UNIMPLEMENTED);
    assertThat(survey.checked(sender -> sender).failures()).containsOnlyKeys(1L, 2L);
  }

  @Test
  void aSurveyOfNoMembersEndsAtOnce() {
    Survey.<Long>take(List.of(), (_, reply) -> replies.add(reply), Runnable::run, ended::add);

    assertThat(ended).containsExactly(new Survey<>(List.of()));
  }
}
