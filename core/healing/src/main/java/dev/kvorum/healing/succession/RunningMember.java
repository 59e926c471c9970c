package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.doctor.RecoveryFacts.WaitingPeer;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.WriteCheck;
import dev.kvorum.env.Loop;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.healing.join.Demotion;
import dev.kvorum.healing.join.Obstacles;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.Statuses;
import dev.kvorum.member.Extension;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.RecoveryView;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work of a member in the state `running`: it spreads and follows lineages, and takes up plans. It leaves that
/// state by a restart, so that a pledge is always held with the files at rest.
///
/// Its loop owns [OwnState]. No failure ends that loop, or the member would ignore its successor.
public final class RunningMember implements Extension, RecoveryView, StateQueries.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(RunningMember.class);
  private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Succession succession;
  private final MemberView local;
  private final MemberActions actions;
  private final StateQueries queries;
  private final OwnState own;
  private final Pledges pledges;
  private final Fence fence;
  private final Set<List<String>> openCalls = ConcurrentHashMap.newKeySet();
  /// The last answers of the machines that are no members.
  private final Map<List<String>, MemberState> absentStates = new ConcurrentHashMap<>();
  private final AtomicBoolean isCheckingWrite = new AtomicBoolean();
  private volatile @Nullable Loop loop;
  /// Owned by the loop. A failure that repeats is logged once.
  private String lastFailure = "";

  RunningMember(Succession succession, StateQueries queries, Pledges pledges, MemberView local, MemberActions actions) {
    this.succession = succession;
    this.local = local;
    this.actions = actions;
    this.queries = queries;
    this.own = queries.own();
    this.pledges = pledges;
    this.fence = new Fence(local, queries);
  }

  @Override
  public void start() {
    Loop owner = local.world().loops().loop("succession", Integer.MAX_VALUE, () -> {}, this::failed);
    loop = owner;
    own.set(new Data.Running(local, local.position().index()));
    own.report("");
    local.answer(StateQueries.STATE, queries::answer);
    if (local.config().healing().autoJoin()) {
      Roles roles = own.status().roles();
      new Demotion(local, actions, new HealthReader(local, roles::isToBeReplica), roles).start();
    }
    owner.execute(() -> round(owner));
  }

  @Override
  public boolean holdsRaft() {
    return fence.holds();
  }

  /// The membership is published when the apply loop has finished its task.
  @Override
  public void applied(Entry entry, Changes changes, long revision) {
    if (entry.type() == EntryType.CONF_CHANGE) {
      local.loop().execute(this::wake);
    }
  }

  @Override
  public void wake() {
    fence.check();
    Loop owner = loop;
    if (owner != null) {
      owner.execute(this::step);
    }
  }

  private void round(Loop timer) {
    timer.schedule(local.electionNanos(), () -> round(timer));
    attempt(
        () -> {
          local.peers().peers().stream()
              .flatMap(peer -> Stream.ofNullable(peer.status()))
              .forEach(status -> own.hear(status.getLineage()));
          fence.check();
          succession.noteLeader(own.data().hasLeader());
          callAbsentMachines();
        });
    step();
  }

  private void step() {
    if (succession.isClosed() || own.status().state() != StartState.RUNNING) {
      return;
    }
    attempt(pledges::adopt);
    if (own.isReplaced(local.clusterId())) { // also if the disk is too full to record that
      leave(StartState.FENCED);
    } else if (local.config().healing().allowsCommands()) {
      attempt(() -> own.known().update(local.state().membership().members(), local.peers()));
      attempt(
          () -> {
            if (pledges.considerOffer()) {
              leave(StartState.PLEDGED);
            }
          });
    }
  }

  private void leave(StartState next) {
    own.set(new Data.Opening());
    own.status().moveTo(next);
    actions.abandon();
  }

  @FunctionalInterface
  private interface Task {
    void run() throws IOException;
  }

  private void attempt(Task task) {
    try {
      task.run();
    } catch (IOException | RuntimeException e) {
      failed(e);
    }
  }

  private void failed(Throwable cause) {
    if (!succession.isClosed() && !cause.toString().equals(lastFailure)) {
      lastFailure = cause.toString();
      LOG.atWarn().addKeyValue("error", lastFailure).log("failed to take part in `etcdctl cluster`; trying again");
    }
  }

  /// A machine that is no member may run an ancestor, or be empty and about to found a cluster.
  private void callAbsentMachines() {
    List<ClusterMember> members = local.state().membership().members();
    List<List<String>> absent =
        own.lineage().getMachinesList().stream()
            .map(machine -> List.copyOf(machine.getPeerUrlsList()))
            .filter(urls -> Statuses.memberAt(members, urls) == null)
            .toList();
    absentStates.keySet().retainAll(absent);
    for (List<String> urls : absent) {
      Consumer<MemberState> answered =
          state -> {
            absentStates.put(urls, state);
            own.hear(state.getLineage());
          };
      if (openCalls.add(urls)) {
        Reply<MemberState> reply = Reply.of(answered, why -> absentStates.remove(urls));
        queries.ask(urls, queries.query(), Reply.after(() -> openCalls.remove(urls), reply));
      }
    }
  }

  // ---- Answers ----

  /// Tries a write, unless one has succeeded since that plan has taken effect.
  @Override
  public void checkWrite(long planId) {
    Lineage lineage = own.lineage();
    WriteCheck passed = WriteCheck.newBuilder().setPlanId(planId).build();
    boolean isDue = lineage.getPlanId() == planId && lineage.getClusterId() == local.clusterId() && local.isReady();
    if (isDue && !own.writeCheck().equals(passed) && isCheckingWrite.compareAndSet(false, true)) {
      Consumer<@Nullable EtcdException> done =
          refusal -> {
            if (refusal == null) {
              own.report(passed);
            } else if (refusal.code() != GrpcCode.UNAVAILABLE) {
              own.report(passed.toBuilder().setFailure(refusal.text()).build());
            }
            isCheckingWrite.set(false);
          };
      local.loop().execute(() -> actions.checkWrite(done));
    }
  }

  @Override
  public MemberSettings settings() {
    return own.status().settings();
  }

  @Override
  public List<WaitingPeer> waitingPeers() {
    List<WaitingPeer> waiting = new ArrayList<>();
    for (ClusterMember member : local.state().membership().members()) {
      PeerState peer = local.peers().of(member.id());
      MemberStatus status = peer.hasAnswered() ? peer.status() : null;
      if (status != null && status.hasObstacle()) {
        waiting.add(new WaitingPeer(member.name(), status.getStartState(), Obstacles.describe(status.getObstacle())));
      }
    }
    absentStates.values().stream()
        .filter(state -> !state.getStartState().isEmpty() && state.getPhase() != MemberState.Phase.RUNNING)
        .forEach(state -> waiting.add(new WaitingPeer(state.getName(), state.getStartState(), state.getActivity())));
    return waiting;
  }

  @Override
  public void stop(boolean hasApplyLoopEnded) throws InterruptedException {
    succession.close();
    Loop owner = loop;
    if (owner != null) {
      owner.stop();
      owner.awaitStopped(STOP_NANOS); // a thread that still waits for the backup is left to end by itself
    }
  }
}
