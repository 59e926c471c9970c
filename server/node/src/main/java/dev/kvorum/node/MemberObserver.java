package dev.kvorum.node;

import dev.kvorum.member.Member;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.metrics.WatchMetrics;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.state.KvUse;
import dev.kvorum.state.keys.KeyRange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives the member's events, updates the metrics, and tells the process when the member is ready or has halted.
final class MemberObserver implements Lifecycle, Meters, WatchMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(MemberObserver.class);

  private final EtcdMetrics metrics;
  private final BiConsumer<String, Throwable> onHalt;
  private final Consumer<HealingEvent> onHealing;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> removed = new CompletableFuture<>();
  private final Counter scrubbedBytes;
  private final Counter scrubPasses;
  private volatile @Nullable RpcDispatcher calls;

  MemberObserver(EtcdMetrics metrics, BiConsumer<String, Throwable> onHalt, Consumer<HealingEvent> onHealing) {
    this.metrics = metrics;
    this.onHalt = onHalt;
    this.onHealing = onHealing;
    this.scrubbedBytes = metrics.registry().counter("kvorum_scrub_bytes_total", "Bytes that the scrub has verified.");
    this.scrubPasses = metrics.registry().counter("kvorum_scrub_passes_total", "Passes of the scrub over all files.");
  }

  /// Completes when the cluster knows this member.
  CompletableFuture<Void> whenReady() {
    return ready;
  }

  /// Completes when the cluster has removed this member.
  CompletableFuture<Void> whenRemoved() {
    return removed;
  }

  @Override
  public void removed() {
    LOG.atWarn()
        .addKeyValue("error", "the member has been permanently removed from the cluster")
        .log("server error");
    LOG.atWarn()
        .addKeyValue("next", "remove the directory only if the remaining members have a quorum")
        .log("data-dir used by this member must be removed");
    removed.complete(null);
  }

  /// The member starts before its dispatcher exists, and may have found damage by then.
  void reportTo(RpcDispatcher dispatcher) {
    calls = dispatcher;
    dispatcher.servingChanged();
  }

  @Override
  public void leaderLost() {
    Optional.ofNullable(calls).ifPresent(RpcDispatcher::leaderLost);
  }

  @Override
  public void servingChanged() {
    Optional.ofNullable(calls).ifPresent(RpcDispatcher::servingChanged);
  }

  @Override
  public void ready() {
    ready.complete(null);
  }

  @Override
  public void halted(String what, Throwable cause) {
    ready.completeExceptionally(cause);
    onHalt.accept(what + " failed; the member stopped", cause);
  }

  @Override
  public void healing(HealingEvent event) {
    onHealing.accept(event);
  }

  @Override
  public void restartRequired() {
    RestartRequiredException cause = new RestartRequiredException();
    ready.completeExceptionally(cause);
    onHalt.accept("self-healing needs a restart of the member", cause);
  }

  @Override
  public void leaderChanged(long from, long to, long term) {
    if (to != 0 && to != from) {
      metrics.leaderChangesSeen.increment();
    }
  }

  @Override
  public void clusterVersion(String version) {
    metrics.clusterVersion.forEach((labels, gauge) -> gauge.set(0));
    metrics.clusterVersion.labels(version).set(1);
  }

  @Override
  public void applied(String op, boolean success, long tookNanos) {
    metrics.applyDuration.labels("v3", op, success ? "true" : "false").observeNanos(tookNanos);
  }

  @Override
  public void used(KvUse use) {
    metrics.ranges.add(use.ranges());
    metrics.puts.add(use.puts());
    metrics.putBytes.add(use.putBytes());
    metrics.deletes.add(use.deletes());
    metrics.txns.add(use.txns());
  }

  @Override
  public void proposalFailed() {
    metrics.proposalsFailed.increment();
  }

  @Override
  public void leaseGranted(long ttlSeconds) {
    metrics.leasesGranted.increment();
    metrics.leaseTtl.observe(ttlSeconds);
  }

  @Override
  public void leaseRevoked() {
    metrics.leasesRevoked.increment();
  }

  @Override
  public void leasesRenewed(int count) {
    metrics.leasesRenewed.add(count);
  }

  @Override
  public void leaseExpired() {
    metrics.leasesExpired.increment();
  }

  @Override
  public void answered(String type, boolean success, long tookNanos) {
    metrics.requestDuration.labels(type, success ? "true" : "false").observeNanos(tookNanos);
  }

  @Override
  public void ranged(boolean success, long tookNanos) {
    metrics.rangeDuration.labels(success ? "true" : "false").observeNanos(tookNanos);
    metrics.ranges.increment();
  }

  @Override
  public void appliedSlowly() {
    metrics.slowApplies.increment();
  }

  @Override
  public void heartbeatLate() {
    metrics.heartbeatSendFailures.increment();
  }

  @Override
  public void readIndexSlow() {
    metrics.slowReadIndexes.increment();
  }

  @Override
  public void readIndexFailed() {
    metrics.readIndexesFailed.increment();
  }

  @Override
  public void installingSnapshot(boolean underway) {
    metrics.snapshotApplyInProgress.set(underway);
  }

  @Override
  public void learnerPromoted() {
    metrics.learnerPromoteSuccesses.increment();
  }

  @Override
  public void learnerNotPromoted(String reason) {
    metrics.learnerPromoteFailures.labels(reason).increment();
  }

  @Override
  public void walWritten(long totalBytes, long tookNanos) {
    metrics.walWriteBytes.set(totalBytes);
    metrics.walWriteDuration.observeNanos(tookNanos);
  }

  @Override
  public void snapshotSaved(long encodingNanos, long writingNanos) {
    metrics.snapMarshalDuration.observeNanos(encodingNanos);
    metrics.snapSyncDuration.observeNanos(writingNanos);
    metrics.snapSaveDuration.observeNanos(encodingNanos + writingNanos);
  }

  @Override
  public void backendCommitSteps(long rebalanceNanos, long spillNanos, long writeNanos) {
    metrics.backendRebalanceDuration.observeNanos(rebalanceNanos);
    metrics.backendSpillDuration.observeNanos(spillNanos);
    metrics.backendWriteDuration.observeNanos(writeNanos);
  }

  @Override
  public void scrubbed(long bytes) {
    scrubbedBytes.add(bytes);
  }

  @Override
  public void scrubPassEnded() {
    scrubPasses.increment();
  }

  @Override
  public void backendHashed(long tookNanos) {
    metrics.hashDuration.observeNanos(tookNanos);
  }

  @Override
  public void backendSent(long tookNanos) {
    metrics.backendSnapshotDuration.observeNanos(tookNanos);
  }

  @Override
  public void defragmentationBegun() {
    metrics.defragInflight.set(1);
  }

  @Override
  public void defragmentationEnded(long tookNanos) {
    metrics.defragInflight.set(0);
    metrics.backendDefragDuration.observeNanos(tookNanos);
  }

  @Override
  public void keysHashed(long tookNanos) {
    metrics.hashKvDuration.observeNanos(tookNanos);
  }

  @Override
  public void indexCompacted(long tookNanos) {
    metrics.indexCompactionPause.observeNanosAsMillis(tookNanos);
  }

  @Override
  public void compactionStepped(long tookNanos) {
    metrics.compactionPause.observeNanosAsMillis(tookNanos);
  }

  @Override
  public void compacted(long revisions, long tookNanos, long unixSeconds) {
    metrics.compactedKeys.add(revisions);
    metrics.compactionDuration.observeNanosAsMillis(tookNanos);
    metrics.lastCompactionUnixSeconds.set(unixSeconds);
  }

  @Override
  public void walSynced(long tookNanos) {
    metrics.walSyncDuration.observeNanos(tookNanos);
  }

  @Override
  public void backendCommitted(long tookNanos) {
    metrics.backendCommitDuration.observeNanos(tookNanos);
  }

  @Override
  public EtcdMetrics metrics() {
    return metrics;
  }

  @Override
  public WatchMetrics watches() {
    return this;
  }

  @Override
  public void streamOpened() {
    metrics.watchStreams.increment();
  }

  @Override
  public void streamClosed() {
    metrics.watchStreams.decrement();
  }

  @Override
  public void watcherAdded() {
    metrics.watchers.increment();
  }

  @Override
  public void watcherRemoved() {
    metrics.watchers.decrement();
  }

  @Override
  public void eventsSent(int count) {
    metrics.watchEvents.add(count);
  }

  @Override
  public void batchSent(int events, long tookNanos) {
    metrics.watchSendDuration.observeNanos(tookNanos);
    metrics.watchSendDurationPerEvent.observeNanos(tookNanos / events);
  }

  @Override
  public void requestAnswered(long tookNanos) {
    metrics.watchControlSendDuration.observeNanos(tookNanos);
  }

  @Override
  public void progressTold(long tookNanos) {
    metrics.watchProgressDuration.observeNanos(tookNanos);
  }

  @Override
  public void behind(int watchers) {
    metrics.slowWatchers.set(watchers);
  }

  /// Binds the values that are asked for at each scrape.
  static void readLive(EtcdMetrics metrics, Member member) {
    metrics.hasLeader.readFrom(() -> member.hasLeader() ? 1 : 0);
    metrics.isLeader.readFrom(() -> member.isLeader() ? 1 : 0);
    metrics.isLearner.readFrom(() -> member.isLearner() ? 1 : 0);
    metrics.proposalsApplied.readFrom(member::appliedIndex);
    metrics.proposalsCommitted.readFrom(member::committedIndex);
    metrics.proposalsPending.readFrom(member::proposalsPending);
    metrics.currentRevision.readFrom(member::currentRevision);
    metrics.compactRevision.readFrom(
        () -> {
          try (var view = member.view()) {
            return view.compactRevision();
          }
        });
    metrics.keys.readFrom(
        () -> {
          try (var view = member.view()) {
            return view.count(KeyRange.all(), 0);
          }
        });
    metrics.watchEventsPending.readFrom(member.watches()::pendingEvents);
    metrics.dbReadTransactions.readFrom(member::backendReads);
    metrics.dbSize.readFrom(() -> member.backendSize().bytes());
    metrics.dbSizeInUse.readFrom(() -> member.backendSize().inUseBytes());
  }
}
