package dev.kvorum.member.healing.space;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.healing.Gather;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/// The result of one call to all other members.
///
/// @param missing the members that did not answer, or at whose URL another member answered
/// @param hasEtcdMember whether a member does not know the method
record PeerAnswers<A>(Map<ClusterMember, A> answers, List<ClusterMember> missing, boolean hasEtcdMember) {
  /// Runs `then` on the apply loop when each call has ended. The members are in the order of the member list.
  ///
  /// @param sender reads the member ID in an answer
  static <Q extends MessageLite, A extends MessageLite> void collect(
      MemberParts parts, PeerMethod<Q, A> method, Q request, ToLongFunction<A> sender, Consumer<PeerAnswers<A>> then) {
    List<ClusterMember> others =
        parts.state().membership().members().stream().filter(member -> member.id() != parts.memberId()).toList();
    Map<ClusterMember, A> answers = new TreeMap<>(Comparator.comparingInt(others::indexOf));
    List<GrpcCode> failures = new ArrayList<>();
    Gather.all(
        others,
        (member, done) ->
            parts.ask(
                member.id(),
                method,
                request,
                answer -> {
                  if (sender.applyAsLong(answer) == member.id()) {
                    answers.put(member, answer);
                  }
                  done.run();
                },
                why -> {
                  failures.add(why.code());
                  done.run();
                }),
        () -> {
          List<ClusterMember> missing = others.stream().filter(member -> !answers.containsKey(member)).toList();
          then.accept(new PeerAnswers<>(answers, missing, failures.contains(GrpcCode.UNIMPLEMENTED)));
        });
  }
}
