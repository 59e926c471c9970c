package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.inspectpb.DiagnosisQuery;
import dev.kvorum.api.inspectpb.PeerFacts;
import dev.kvorum.api.inspectpb.RelayQuery;
import dev.kvorum.api.inspectpb.RelayedFacts;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Collects the facts of all members. A member behind a cut link is asked through a third member, so that it is not
/// taken to be down. Thread-safe.
final class FactsSurvey {
  private static final PeerMethod<DiagnosisQuery, PeerFacts> FACTS =
      new PeerMethod<>("facts", DiagnosisQuery.parser(), PeerFacts.parser());
  private static final PeerMethod<RelayQuery, RelayedFacts> RELAY =
      new PeerMethod<>("relay-facts", RelayQuery.parser(), RelayedFacts.parser());
  private static final long RELAY_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  private final Inspection inspection;
  private final MemberView local;

  /// @param answers by member ID
  /// @param withoutFacts the members that run, but lack the method
  record Result(List<ClusterMember> asked, Map<Long, PeerFacts> answers, Set<Long> withoutFacts) {}

  FactsSurvey(Inspection inspection, LocalFacts facts) {
    this.inspection = inspection;
    this.local = inspection.local();
    local.answer(FACTS, (query, reply) -> facts.tell(reply));
    local.answer(RELAY, (query, reply) -> relay(query.getMemberId(), reply));
  }

  private void relay(long id, Reply<RelayedFacts> reply) {
    local.ask(
        id, FACTS.question(DiagnosisQuery.getDefaultInstance()), RELAY_TIMEOUT_NANOS,
        Reply.of(
            facts -> reply.complete(RelayedFacts.newBuilder().setFacts(facts).build()),
            why -> {
              if (lacksMethod(id)) {
                reply.complete(RelayedFacts.getDefaultInstance());
              } else {
                reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "the member cannot be reached"));
              }
            }));
  }

  private boolean lacksMethod(long id) {
    return local.peers().of(id).lacks(FACTS) && local.isConnectedTo(id);
  }

  /// @param then runs on the caller's loop
  void take(Caller caller, Consumer<Result> then) {
    inspection.ask(0, FACTS, DiagnosisQuery.getDefaultInstance(), caller, direct -> complete(direct, caller, then));
  }

  private void complete(Survey<PeerFacts> direct, Caller caller, Consumer<Result> then) {
    Map<Long, PeerFacts> answers = direct.values();
    Set<Long> withoutFacts = new HashSet<>();
    Map<ClusterMember, Long> relays = new LinkedHashMap<>();
    for (Survey.Missing<PeerFacts> missing : direct.missing()) {
      long id = missing.member().id();
      if (lacksMethod(id)) {
        withoutFacts.add(id);
      } else {
        relayFor(id, answers).ifPresent(relay -> relays.put(missing.member(), relay));
      }
    }
    Survey.Call<RelayedFacts> call =
        (member, reply) -> {
          RelayQuery query = RelayQuery.newBuilder().setMemberId(member.id()).build();
          local.ask(Objects.requireNonNull(relays.get(member)), RELAY.question(query), RELAY_TIMEOUT_NANOS, reply);
        };
    Survey.take(
        List.copyOf(relays.keySet()), call, caller.home(),
        relayed -> {
          for (Survey.Given<RelayedFacts> given : relayed.given()) {
            if (given.value().hasFacts()) {
              answers.put(given.member().id(), given.value().getFacts());
            } else {
              withoutFacts.add(given.member().id());
            }
          }
          then.accept(new Result(direct.answers().stream().map(Survey.Answer::member).toList(), answers, withoutFacts));
        });
  }

  /// A member whose link to `id` is up, while this member's is not.
  private Optional<Long> relayFor(long id, Map<Long, PeerFacts> answers) {
    List<Long> reaching =
        answers.entrySet().stream()
            .filter(each -> each.getValue().getLinksList().stream().anyMatch(it -> it.getTo() == id && it.getIsUp()))
            .map(Map.Entry::getKey)
            .toList();
    return reaching.contains(local.memberId()) ? Optional.empty() : reaching.stream().findFirst();
  }
}
