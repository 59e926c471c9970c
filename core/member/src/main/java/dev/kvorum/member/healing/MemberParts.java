package dev.kvorum.member.healing;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LogLoop;
import dev.kvorum.member.consensus.Proposals;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.maintenance.BackendLoop;
import dev.kvorum.member.maintenance.KeyHasher;
import dev.kvorum.member.maintenance.Upkeep;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.state.StateMachine;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The parts of a running member that healing works with.
///
/// @param isReady whether the member has caught up since its start, so that it can serve clients
public record MemberParts(
    World world,
    MemberConfig config,
    long clusterId,
    long memberId,
    AppliedState state,
    StateMachine machine,
    RaftLoop raftLoop,
    LogLoop logLoop,
    ApplyLoop applyLoop,
    BackendLoop backendLoop,
    Upkeep upkeep,
    Proposals proposals,
    KeyHasher keyHasher,
    PeerLinks links,
    PeerMethods methods,
    Meters meters,
    HealingLog log,
    Damage damage,
    BooleanSupplier isReady) {

  /// The apply loop, which owns the state of healing.
  public Loop loop() {
    return applyLoop.loop();
  }

  public long electionNanos() {
    return config.raft().electionNanos();
  }

  /// Asks another member. One of the two consumers runs, on [#loop].
  public <Q extends MessageLite, A extends MessageLite> void ask(
      long member, PeerMethod<Q, A> method, Q request, Consumer<A> answered, Consumer<EtcdException> failed) {
    links.ask(member, method.question(request), config.requestTimeoutNanos(), Reply.on(loop(), answered, failed));
  }
}
