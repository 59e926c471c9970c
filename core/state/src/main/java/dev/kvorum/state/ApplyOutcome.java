package dev.kvorum.state;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.state.keys.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of applying one entry.
///
/// @param result for the proposer
/// @param revision the key store's revision afterwards
/// @param changes of keys, all of one revision
/// @param effects what the member must do, in order
/// @param use of the key store, for the metrics
public record ApplyOutcome(Result result, long revision, Changes changes, List<Effect> effects, KvUse use) {
  /// For a request that does not use the key store.
  public ApplyOutcome(Result result, long revision, Changes changes, List<Effect> effects) {
    this(result, revision, changes, effects, KvUse.NONE);
  }

  /// The result for the proposer, if it waits on this member.
  public sealed interface Result {
    record Answered(Response response) implements Result {}

    /// The request was applied, but its response lacks long reads. The receiver of the outcome must call
    /// [ApplyOutcome#completed], [ApplyOutcome#withoutLateReads] or [ApplyOutcome#discard].
    record Incomplete(Response response, LateReads reads) implements Result {}

    /// Nothing changed. The exception is `NO_SPACE` with the effect [Effect.RaiseNoSpace]: that request was applied.
    record Refused(EtcdException cause) implements Result {
      public Refused(EtcdError error) {
        this(error.exception());
      }
    }

    /// The db already contained the entry when the member started. No request waits for it.
    enum Skipped implements Result {
      REPLAYED
    }
  }

  static ApplyOutcome replayed(long revision, List<Effect> effects) {
    return new ApplyOutcome(Result.Skipped.REPLAYED, revision, Changes.NONE, effects);
  }

  static ApplyOutcome answered(Response response, long revision) {
    return new ApplyOutcome(new Result.Answered(response), revision, Changes.NONE, List.of());
  }

  static ApplyOutcome answered(Response response, long revision, Effect effect) {
    return new ApplyOutcome(new Result.Answered(response), revision, Changes.NONE, List.of(effect));
  }

  static ApplyOutcome refused(EtcdError error, long revision) {
    return new ApplyOutcome(new Result.Refused(error), revision, Changes.NONE, List.of());
  }

  static ApplyOutcome refused(EtcdException cause, long revision) {
    return new ApplyOutcome(new Result.Refused(cause), revision, Changes.NONE, List.of());
  }

  /// This outcome with its whole response. Any thread. It can take long for a [Result.Incomplete].
  public ApplyOutcome completed() throws CorruptionException {
    return result instanceof Result.Incomplete(Response response, LateReads reads)
        ? new ApplyOutcome(new Result.Answered(reads.complete(response)), revision, changes, effects, use)
        : this;
  }

  /// This outcome with empty results in place of its long reads, for a client that has gone.
  public ApplyOutcome withoutLateReads() {
    discard();
    return result instanceof Result.Incomplete incomplete
        ? new ApplyOutcome(new Result.Answered(incomplete.response()), revision, changes, effects, use)
        : this;
  }

  /// Frees what a [Result.Incomplete] holds, if its response is not needed.
  public void discard() {
    if (result instanceof Result.Incomplete incomplete) {
      incomplete.reads().close();
    }
  }

  /// The key changes in order; empty when no key changed. A large list is rebuilt on each call.
  public List<Event> events() {
    return changes.events();
  }

  /// The answer; null when there is none.
  public @Nullable Response response() {
    return result instanceof Result.Answered(Response response) ? response : null;
  }

  /// The refusal; null when there is none.
  public @Nullable EtcdException refusal() {
    return result instanceof Result.Refused(EtcdException cause) ? cause : null;
  }
}
