package dev.kvorum.healing.log;

import dev.kvorum.api.healingpb.LogOffer;
import dev.kvorum.api.healingpb.LogOfferResponse;
import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.RaftState;
import dev.kvorum.raft.Status;
import dev.kvorum.raft.tracker.Progress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Sends the outline of a leader or candidate to the members that do not respond to it.
///
/// Raft works if only one of two members can open a connection to the other. A member may have missed a change of
/// addresses, or be behind a firewall. Its [LeaderCheck] then cannot ask for the outline.
public final class LogOffers {
  private static final PeerMethod<LogOffer, LogOfferResponse> OFFER =
      new PeerMethod<>("log-offer", LogOffer.parser(), LogOfferResponse.parser());

  /// A responding follower is active again one heartbeat after the leader has reset that flag.
  private static final int PERIOD_TICKS = 2;

  private final MemberView local;
  private final OwnOutline outline;
  private final LeaderCheck check;

  // Owned by the raft loop.
  private final Map<Recipient, Long> sentAtNanos = new HashMap<>();
  private List<Recipient> silentBefore = List.of();

  private record Recipient(long id, long term, boolean ofLeader) {}

  public LogOffers(MemberView local, OwnOutline outline, LeaderCheck check) {
    this.local = local;
    this.outline = outline;
    this.check = check;
  }

  /// On the apply loop.
  public void start() {
    local.answer(OFFER, this::receive);
    poll();
  }

  private void receive(LogOffer offer, Reply<LogOfferResponse> reply) {
    if (offer.getClusterId() == local.clusterId() && offer.getTo() == local.memberId()) {
      check.offered(offer);
    }
    reply.complete(LogOfferResponse.getDefaultInstance());
  }

  private void poll() {
    if (local.raft().leader() || local.raft().lead() == 0) {
      local.raftDetails(this::offerAndPollAgain);
    } else {
      local.loop().schedule(local.electionNanos(), this::poll);
    }
  }

  private void offerAndPollAgain(Status raft) {
    offerToSilentMembers(raft);
    boolean isSettled = raft.lead() != 0 && silentBefore.isEmpty();
    local.loop().schedule(
        isSettled ? local.electionNanos() : PERIOD_TICKS * local.config().raft().tickNanos(), this::poll);
  }

  /// Each member gets an offer once in an election timeout at most, unless the term or the role has changed.
  private void offerToSilentMembers(Status raft) {
    long now = local.world().clock().nanos();
    sentAtNanos.values().removeIf(at -> now - at >= local.electionNanos());
    List<Recipient> silent = silentMembers(raft);
    for (Recipient recipient : silent) {
      Progress.View progress = raft.progress().get(recipient.id());
      long match = progress == null ? 0 : progress.match();
      if ((match == 0 || silentBefore.contains(recipient)) && sentAtNanos.putIfAbsent(recipient, now) == null) {
        outline.read(log -> send(recipient, log.toBuilder().setCallerMatchIndex(match).build()));
      }
    }
    silentBefore = silent;
  }

  private List<Recipient> silentMembers(Status raft) {
    List<Long> ids =
        raft.state() == RaftState.CANDIDATE
            ? local.knownMembers().voterIds()
            : raft.progress().entrySet().stream()
                .filter(each -> !each.getValue().recentActive())
                .map(Map.Entry::getKey)
                .toList();
    return ids.stream()
        .filter(id -> id != local.memberId() && !local.peers().of(id).lacks(OFFER))
        .map(id -> new Recipient(id, raft.term(), raft.state() == RaftState.LEADER))
        .toList();
  }

  private void send(Recipient recipient, LogOutline log) {
    if (log.getTerm() == recipient.term()) {
      LogOffer.Builder offer = LogOffer.newBuilder().setClusterId(local.clusterId()).setFrom(local.memberId());
      local.ask(
          recipient.id(),
          OFFER.question(offer.setTo(recipient.id()).setLog(log).build()),
          local.config().raft().questionTimeoutNanos(),
          Reply.of(response -> {}, why -> {}));
    }
  }
}
