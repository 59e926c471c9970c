package dev.kvorum.member.cluster;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftStatus;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.request.Request;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when this member is ready: it has published its name and client URLs through Raft, and the cluster has a
/// version. Until then it logs what it waits for. Owned by the apply loop.
public final class Readiness {
  private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Failpoints failpoints;
  private final MemberConfig config;
  private final ApplyLoop applyLoop;
  private final Proposals proposals;
  private final Supplier<RaftStatus> raft;
  private final MembershipLog log;
  private final Runnable published;
  private final Runnable ready;
  /// Only the failure of the latest attempt to publish leads to another.
  private int attempts;
  private boolean isPublished;
  private boolean isReady;

  /// @param published runs once, on the apply loop, when the member has applied the publication of its name and URLs
  /// @param ready runs once after that, on the apply loop
  public Readiness(
      Failpoints failpoints,
      MemberConfig config,
      ApplyLoop applyLoop,
      Proposals proposals,
      Supplier<RaftStatus> raft,
      MembershipLog log,
      Runnable published,
      Runnable ready) {
    this.failpoints = failpoints;
    this.config = config;
    this.applyLoop = applyLoop;
    this.proposals = proposals;
    this.raft = raft;
    this.log = log;
    this.published = published;
    this.ready = ready;
  }

  /// Proposes the attributes, unless they are published already.
  void publish() {
    if (isPublished) {
      return;
    }
    int attempt = ++attempts;
    failpoints.reach(Failpoint.BEFORE_PUBLISHING);
    proposals.propose(
        Login.MEMBER,
        new Request.MemberAttributesSet(log.memberId(), config.name(), config.advertised().client()),
        outcome -> succeeded(),
        why -> applyLoop.loop().execute(() -> failed(attempt, why)));
  }

  private void failed(int attempt, EtcdException why) {
    if (isPublished || attempt != attempts || why.error() == EtcdError.STOPPED) {
      return;
    }
    RaftStatus status = raft.get();
    log.publication(LOG.atWarn(), config)
        .addKeyValue("waiting-for", awaited(status))
        .addKeyValue("commit-index", status.committed())
        .addKeyValue("applied-index", applyLoop.appliedIndex())
        .addKeyValue("error", why.text())
        .log("failed to publish local member to cluster through raft");
    applyLoop.loop().schedule(RETRY_NANOS, this::publish);
  }

  private String awaited(RaftStatus status) {
    if (status.lead() == 0) {
      return "a leader";
    }
    if (status.committed() > applyLoop.appliedIndex()) {
      return "committed entries or a received snapshot to be applied";
    }
    return status.leader()
        ? "a quorum to store the entry"
        : "log entries or a snapshot from leader " + MemberIds.toHex(status.lead());
  }

  private void succeeded() {
    if (!isPublished) {
      isPublished = true;
      log.publication(LOG.atInfo(), config).log("published local member to cluster through raft");
      published.run();
      check();
      applyLoop.loop().schedule(config.requestTimeoutNanos(), this::warnUntilReady);
    }
  }

  private void warnUntilReady() {
    if (!isReady) {
      LOG.atWarn()
          .addKeyValue("local-member-id", MemberIds.toHex(log.memberId()))
          .addKeyValue("waiting-for", "the leader to set the cluster version")
          .log("local member is not ready yet");
      applyLoop.loop().schedule(config.requestTimeoutNanos(), this::warnUntilReady);
    }
  }

  /// A snapshot from the leader has replaced the state. If the snapshot covers the proposed entry, this member never
  /// applies that entry, so it proposes again without waiting for the timeout.
  void replaced() {
    publish();
    check();
  }

  /// After anything that may have made this member ready.
  void check() {
    if (isPublished && !isReady && applyLoop.machine().membership().clusterVersion() != null) {
      isReady = true;
      ready.run();
    }
  }
}
