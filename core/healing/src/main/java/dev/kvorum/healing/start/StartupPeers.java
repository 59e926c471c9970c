package dev.kvorum.healing.start;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.env.Clock;
import dev.kvorum.healing.join.Answers;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.healing.join.Statuses;
import dev.kvorum.healing.succession.Succession;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.request.Reply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A starting member's conversation with the other members. Its methods block the starting thread.
final class StartupPeers {
  /// Callers can name any address.
  private static final int ADDRESSES_MAX = 64;
  /// In election timeouts. After it, callers that never finish a handshake no longer count as possible members.
  private static final int HANDSHAKE_WAIT = 30;

  private final StartupLinks links;
  private final MemberConfig config;
  private final Clock clock;
  private final Succession succession;
  private final Set<List<String>> addresses = new CopyOnWriteArraySet<>();

  private volatile MemberStatus status;
  private long sinceNanos;
  private long unfinishedHandshakes;

  StartupPeers(StartupLinks links, MemberConfig config, Clock clock, Succession succession) {
    this.links = links;
    this.config = config;
    this.clock = clock;
    this.succession = succession;
    this.sinceNanos = clock.nanos();
    this.status = Statuses.of(config, StartState.OPENING).build();
    new TreeMap<>(config.cluster().initial()).values().forEach(this::learn);
    succession.lineage().getMachinesList().forEach(machine -> learn(machine.getPeerUrlsList()));
    PeerMethods methods = new PeerMethods(PeerMethods.STARTING);
    methods.answer(PeerMonitor.STATUS, this::answer);
    succession.serve(methods);
    links.serve(methods);
  }

  private void answer(StatusQuery query, Reply<MemberStatus> reply) {
    learn(query.getCallerPeerUrlsList());
    reply.complete(succession.status().addTo(status.toBuilder()).build());
  }

  /// Sets what the other members are told.
  void announce(MemberStatus.Builder next) {
    if (next.getPhase() != status.getPhase()) {
      sinceNanos = clock.nanos();
    }
    status = next.build();
  }

  /// Whether a member with data has called or was named, and is not on this member's list.
  boolean knowsUnlistedMember() {
    return !config.cluster().initial().values().containsAll(addresses);
  }

  /// Whether a member may have tried to call since the last check, and has not got through the TLS handshake.
  boolean mayHaveMissedCall() {
    long before = unfinishedHandshakes;
    unfinishedHandshakes = links.unfinishedHandshakes();
    return unfinishedHandshakes > before && waitedNanos() < HANDSHAKE_WAIT * config.raft().electionNanos();
  }

  /// Adds a member to those that are asked. Any thread.
  void learn(List<String> urls) {
    boolean isNew =
        Collections.disjoint(urls, config.advertised().peer())
            && addresses.stream().allMatch(known -> Collections.disjoint(known, urls));
    if (isNew && !urls.isEmpty() && addresses.size() < ADDRESSES_MAX) {
      addresses.add(List.copyOf(urls));
    }
  }

  /// Asks all known members for their status, and the leader for its record of the announced ID. The answers of a
  /// cluster that a successor has replaced are left out.
  ///
  /// @param isDecisive after such an answer, the remaining members get only one more heartbeat interval
  /// @param isOutsider such an answer is not decisive, and the members that it names are not asked
  Answers askAll(Predicate<MemberStatus> isDecisive, Predicate<Answers.Answer> isOutsider) throws IOException {
    List<List<String>> asked = List.copyOf(addresses);
    List<CompletableFuture<Answers.Answer>> pending = asked.stream().map(this::askStatus).toList();
    CompletableFuture<Answers.Answer> own = askStatus(config.advertised().peer());
    CompletableFuture<Void> all = CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
    CompletableFuture<Void> decided = new CompletableFuture<>();
    for (CompletableFuture<Answers.Answer> future : pending) {
      future.thenAccept(
          answer -> {
            if (isDecisive.test(answer.status()) && !isOutsider.test(answer)) {
              decided.complete(null);
            }
          });
    }
    links.await(CompletableFuture.anyOf(all, decided), config.raft().questionTimeoutNanos());
    links.await(CompletableFuture.allOf(all, own), config.raft().tickNanos());

    List<Answers.Answer> others = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      others.add(pending.get(i).getNow(failed(asked.get(i), timeout())));
    }
    succession.hear(others.stream().map(Answers.Answer::status).toList());
    others.removeIf(answer -> succession.status().roles().isReplaced(answer.status().getClusterId()));
    Answers answers = new Answers(others, own.isDone() && own.join().failure() == null ? own.join().status() : null);
    // The leader may be missing from this member's list.
    answers.without(isOutsider).statuses()
        .map(Statuses::members)
        .forEach(members -> members.forEach(member -> learn(member.peerUrlsOrNone())));
    return answers;
  }

  private CompletableFuture<Answers.Answer> askStatus(List<String> urls) {
    CompletableFuture<Answers.Answer> result = new CompletableFuture<>();
    StatusQuery.Builder query = StatusQuery.newBuilder().setRecordOf(status.getMemberId());
    if (status.getPhase() == MemberStatus.Phase.CHECKING) {
      query.setLogFor(status.getMemberId());
    }
    if (status.getClusterId() != 0 || status.getIsDamaged()) {
      query.addAllCallerPeerUrls(config.advertised().peer());
    }
    links.ask(
        urls,
        PeerMonitor.STATUS.question(query.build()),
        config.raft().questionTimeoutNanos(),
        Reply.of(
            answer -> result.complete(new Answers.Answer(urls, answer, null)),
            why -> result.complete(failed(urls, why))));
    return result;
  }

  private static Answers.Answer failed(List<String> urls, EtcdException why) {
    return new Answers.Answer(urls, MemberStatus.getDefaultInstance(), why);
  }

  private static EtcdException timeout() {
    return EtcdException.of(GrpcCode.UNAVAILABLE, "timeout");
  }

  /// @return null if the member has refused or not answered
  <A> @Nullable A ask(List<String> urls, PeerQuestion<A> question) throws InterruptedIOException {
    CompletableFuture<Optional<A>> result = new CompletableFuture<>();
    Reply<A> reply =
        Reply.of(answer -> result.complete(Optional.of(answer)), why -> result.complete(Optional.empty()));
    links.ask(urls, question, config.raft().questionTimeoutNanos(), reply);
    links.await(result, config.raft().questionTimeoutNanos());
    return result.getNow(Optional.empty()).orElse(null);
  }

  /// How long the announced phase has lasted.
  long waitedNanos() {
    return clock.nanos() - sinceNanos;
  }

  void pause(long nanos) throws InterruptedIOException {
    links.pause(nanos);
  }
}
