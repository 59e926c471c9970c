package dev.kvorum.member.peer;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// What each of some members has answered to one question.
///
/// @param answers in the order in which the members were given
public record Survey<A>(List<Answer<A>> answers) {
  public sealed interface Answer<A> {
    ClusterMember member();
  }

  public record Given<A>(ClusterMember member, A value) implements Answer<A> {}

  /// The member is silent, or has refused.
  public record Missing<A>(ClusterMember member, EtcdException why) implements Answer<A> {}

  /// Asks one member. The reply must come exactly once, on any thread.
  @FunctionalInterface
  public interface Call<A> {
    void ask(ClusterMember member, Reply<A> reply);
  }

  /// Asks all members at once.
  ///
  /// @param then runs on `home` after the last answer, or at once if there are no members
  public static <A> void take(List<ClusterMember> members, Call<A> call, Executor home, Consumer<Survey<A>> then) {
    take(members, call, home, answer -> {}, then);
  }

  /// @param each gets each answer as it arrives, on `home`
  public static <A> void take(
      List<ClusterMember> members, Call<A> call, Executor home, Consumer<Answer<A>> each, Consumer<Survey<A>> then) {
    Map<ClusterMember, Answer<A>> heard = new ConcurrentHashMap<>();
    AtomicInteger pending = new AtomicInteger(members.size());
    Consumer<Answer<A>> hear =
        answer -> {
          heard.put(answer.member(), answer);
          each.accept(answer);
          if (pending.decrementAndGet() == 0) {
            then.accept(new Survey<>(members.stream().map(heard::get).toList()));
          }
        };
    if (members.isEmpty()) {
      then.accept(new Survey<>(List.of()));
    }
    for (ClusterMember member : members) {
      call.ask(
          member,
          Reply.on(
              home, value -> hear.accept(new Given<>(member, value)), why -> hear.accept(new Missing<>(member, why))));
    }
  }

  /// The same survey, in which an answer counts as missing if another process has given it at the member's URL.
  ///
  /// @param sender reads the member ID in an answer
  public Survey<A> checked(ToLongFunction<A> sender) {
    return new Survey<>(
        answers.stream()
            .map(
                answer ->
                    answer instanceof Given<A> given && sender.applyAsLong(given.value()) != given.member().id()
                        ? new Missing<A>(given.member(), EtcdException.of(GrpcCode.UNAVAILABLE, "another member"))
                        : answer)
            .toList());
  }

  public List<Given<A>> given() {
    return answers.stream().flatMap(each -> Stream.ofNullable(each instanceof Given<A> given ? given : null)).toList();
  }

  public List<Missing<A>> missing() {
    return answers.stream().flatMap(each -> Stream.ofNullable(each instanceof Missing<A> none ? none : null)).toList();
  }

  /// The given answers by member ID, in a new map.
  public SortedMap<Long, A> values() {
    SortedMap<Long, A> values = new TreeMap<>();
    given().forEach(given -> values.put(given.member().id(), given.value()));
    return values;
  }

  /// The reasons for the missing answers by member ID.
  public SortedMap<Long, EtcdException> failures() {
    SortedMap<Long, EtcdException> failures = new TreeMap<>();
    missing().forEach(missing -> failures.put(missing.member().id(), missing.why()));
    return failures;
  }
}
