package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.api.healingpb.StateQuery;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.request.Reply;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks other members for their [MemberState], by their addresses. Thread-safe.
record StateQueries(StartupLinks links, MemberConfig config, OwnState own, Supplier<Listener> listeners) {
  static final PeerMethod<StateQuery, MemberState> STATE =
      new PeerMethod<>("succession", StateQuery.parser(), MemberState.parser());
  /// For a member that is known to run. On a busy machine, its first TLS handshake can take too long.
  private static final int ATTEMPTS = 3;

  /// Hears what a question asks of this member. Any thread.
  interface Listener {
    /// A starting member looks for lineages and plans by itself, and takes no writes.
    Listener STARTING = new Listener() {};

    /// A lineage or a plan may wait for the owner of [OwnState].
    default void wake() {}

    default void checkWrite(long planId) {}
  }

  Listener listener() {
    return listeners.get();
  }

  /// @param states of the members that have answered
  /// @param unfit the addresses at which a member runs that does not serve the question
  record Replies(List<MemberState> states, List<List<String>> unfit) {
    @Nullable MemberState at(List<String> peerUrls) {
      return states.stream()
          .filter(state -> !Collections.disjoint(state.getPeerUrlsList(), peerUrls))
          .findFirst()
          .orElse(null);
    }

    /// The lineage that the plan has led to, with the revision that its founder has chosen. Null before that.
    @Nullable Lineage resultOf(Plan plan) {
      return states.stream()
          .map(MemberState::getLineage)
          .filter(lineage -> lineage.getPlanId() == Lineages.idOf(plan))
          .findFirst()
          .orElse(null);
    }
  }

  /// Answers another member, or this one. Each member hears the lineage, whatever its flags are.
  void answer(StateQuery query, Reply<MemberState> reply) {
    boolean allowsCommands = config.healing().allowsCommands();
    own.hear(query.getLineage());
    if (query.hasPlan() && allowsCommands) {
      own.offer(query.getPlan());
    }
    if (query.getWriteCheckFor() != 0) {
      listener().checkWrite(query.getWriteCheckFor());
    }
    listener().wake();
    if (allowsCommands || query.getAsksAnyMember()) {
      own.data().complete(own.now(), reply::complete);
    } else {
      reply.refuse(PeerMethods.notServed());
    }
  }

  /// Tells a lineage to all members that take part in it, this one too. A member that misses it hears it later.
  void spread(Lineage lineage) throws InterruptedIOException {
    askAll(addressesOf(lineage), query().toBuilder().setLineage(lineage).build());
  }

  private static List<List<String>> addressesOf(Lineage lineage) {
    return Lineages.participants(lineage).stream().map(each -> List.copyOf(each.getPeerUrlsList())).toList();
  }

  StateQuery query() {
    return StateQuery.newBuilder().setLineage(own.lineage()).setAsksAnyMember(true).build();
  }

  StateQuery offer(Plan plan) {
    return query().toBuilder().setPlan(plan).build();
  }

  void ask(List<String> peerUrls, StateQuery query, Reply<MemberState> reply) {
    if (Collections.disjoint(peerUrls, config.advertised().peer())) {
      links.ask(peerUrls, STATE.question(query), config.raft().questionTimeoutNanos(), reply);
    } else {
      answer(query, reply);
    }
  }

  /// Blocks until all have answered, or the time is over.
  Replies askAll(List<List<String>> addresses, StateQuery query) throws InterruptedIOException {
    List<CompletableFuture<Optional<MemberState>>> pending = new ArrayList<>();
    Queue<List<String>> unfit = new ConcurrentLinkedQueue<>();
    for (List<String> urls : addresses) {
      CompletableFuture<Optional<MemberState>> result = new CompletableFuture<>();
      pending.add(result);
      Consumer<EtcdException> failed =
          why -> {
            if (PeerMethods.isNotServed(why)) {
              unfit.add(urls);
            }
            result.complete(Optional.empty());
          };
      ask(urls, query, Reply.of(state -> result.complete(Optional.of(state)), failed));
    }
    CompletableFuture<Void> all = CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
    links.await(all, config.raft().questionTimeoutNanos());
    List<MemberState> states = pending.stream().flatMap(each -> each.getNow(Optional.empty()).stream()).toList();
    states.forEach(state -> own.hear(state.getLineage()));
    return new Replies(states, List.copyOf(unfit));
  }

  Replies askParticipants(Plan plan, StateQuery query) throws InterruptedIOException {
    return askAll(addressesOf(plan.getResult()), query);
  }

  /// Asks the members that have not answered when the plan was made.
  Replies askAbsent(Plan plan) throws InterruptedIOException {
    List<List<String>> addresses =
        plan.getResult().getMachinesList().stream()
            .filter(machine -> !machine.getTakesPart())
            .map(machine -> List.copyOf(machine.getPeerUrlsList()))
            .toList();
    return askAll(addresses, query());
  }

  /// For a plan from a client: asks only those participants that this member knows of.
  Replies askKnown(Plan plan, StateQuery query) throws InterruptedIOException {
    MemberState state = own.now().build();
    Lineage known =
        Lineage.newBuilder()
            .addAllMachines(new ClusterSurvey(new Replies(List.of(state), List.of())).knownMachines())
            .addAllMachines(state.getPlan().getResult().getMachinesList())
            .build();
    List<List<String>> addresses =
        addressesOf(plan.getResult()).stream()
            .flatMap(urls -> Stream.ofNullable(Roles.machineAt(known, urls)))
            .map(machine -> List.copyOf(machine.getPeerUrlsList()))
            .toList();
    return askAll(addresses, query);
  }

  /// Asks all members that this member or another has heard of.
  ClusterSurvey survey() throws InterruptedIOException {
    List<MemberState> states = new ArrayList<>(askAll(List.of(config.advertised().peer()), query()).states());
    if (states.isEmpty()) {
      throw EtcdException.of(EtcdError.STOPPED);
    }
    List<List<String>> asked = new ArrayList<>(List.of(config.advertised().peer()));
    List<List<String>> unfit = new ArrayList<>();
    while (true) {
      ClusterSurvey survey = new ClusterSurvey(new Replies(states, unfit));
      List<List<String>> more =
          survey.knownMachines().stream()
              .map(machine -> List.copyOf(machine.getPeerUrlsList()))
              .filter(urls -> asked.stream().allMatch(known -> Collections.disjoint(known, urls)))
              .toList();
      if (more.isEmpty()) {
        return survey;
      }
      asked.addAll(more);
      for (int attempt = 0; attempt < ATTEMPTS && !more.isEmpty(); attempt++) {
        Replies replies = askAll(more, query());
        states.addAll(replies.states());
        unfit.addAll(replies.unfit());
        more =
            more.stream()
                .filter(urls -> replies.at(urls) == null && !unfit.contains(urls) && own.data().isConnectedTo(urls))
                .toList();
      }
    }
  }
}
