package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.rpc.CallException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Compares the [WatchHistory] of a watch with the cluster's before the watch resumes on a new stream. Guarded by the
/// lock of [Watches].
final class WatchVerifier {
  /// Limits the load on the cluster, and the retries during an outage.
  private static final int RUNNING_MAX = 64;

  /// Of several results for one watch, the last in this order counts.
  private enum Outcome {
    /// The history is the same, or the cluster will not tell: the revision is compacted, or the read is not permitted.
    RESUME,
    RETRY,
    DIFFERENT,
    REVISION_MISSING
  }

  private final Watches watches;
  private final Set<Watch> queued = new LinkedHashSet<>();
  private final Set<Watch> running = new HashSet<>();

  WatchVerifier(Watches watches) {
    this.watches = watches;
  }

  /// Ends the watch, or registers it once it is verified.
  void add(Watch watch) {
    if (!running.contains(watch)) {
      queued.add(watch);
      startQueued();
    }
  }

  void remove(Watch watch) {
    queued.remove(watch);
  }

  void startQueued() {
    for (int left = queued.size(); left > 0 && !queued.isEmpty() && running.size() < RUNNING_MAX; left--) {
      Watch watch = queued.iterator().next();
      queued.remove(watch);
      running.add(watch);
      WatchStream stream = watches.stream();
      long revision = watch.history().revision();
      compare(watch.keys(), watch.history().expected(), revision)
          .thenAccept(outcome -> watches.locked(() -> finish(watch, stream, revision, outcome)));
    }
  }

  private static CompletableFuture<Outcome> compare(Keys keys, List<Fingerprint> expected, long revision) {
    CompletableFuture<Outcome> all = CompletableFuture.completedFuture(Outcome.RESUME);
    for (Fingerprint fingerprint : expected) {
      CompletableFuture<Outcome> one =
          keys.ask(Fingerprint.read(fingerprint.range(), revision))
              .thenApply(result -> fingerprint.matches(result) ? Outcome.RESUME : Outcome.DIFFERENT)
              .exceptionally(WatchVerifier::outcome);
      all = all.thenCombine(one, (first, second) -> first.compareTo(second) > 0 ? first : second);
    }
    return all;
  }

  private static Outcome outcome(Throwable thrown) {
    CallException failure = Verdict.callException(thrown);
    if (failure == null || !failure.reached()) {
      return Outcome.RETRY;
    }
    EtcdError error = EtcdError.typedByMessage(failure.text());
    if (error == EtcdError.FUTURE_REV) {
      return Outcome.REVISION_MISSING;
    }
    boolean isFinal = Verdict.of(failure, 0) == Verdict.REFUSED && error != EtcdError.NOT_SUPPORTED_FOR_LEARNER;
    return isFinal ? Outcome.RESUME : Outcome.RETRY;
  }

  /// @param stream the one that was open when the reads began; the outcome says nothing about a later one
  private void finish(Watch watch, @Nullable WatchStream stream, long revision, Outcome outcome) {
    running.remove(watch);
    switch (outcome) {
      case RESUME -> {
        if (stream == watches.stream()) {
          watch.verified();
        }
        watches.register(watch);
      }
      case RETRY -> {
        if (!watch.hasEnded()) {
          queued.add(watch);
        }
        return; // until the next tick
      }
      case DIFFERENT -> end(watch, "the watched keys at revision " + revision + " are not what they were");
      case REVISION_MISSING -> end(watch, "its revision went back from " + revision);
    }
    startQueued();
  }

  private void end(Watch watch, String evidence) {
    watches.forget(watch, watch.position().restored(evidence));
  }
}
