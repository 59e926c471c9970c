package dev.kvorum.member.apply;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Invariant;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfChangeCodec;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.Effect;
import dev.kvorum.state.Proposal;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.UnappliableException;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.membership.MembershipChange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies committed entries in order to the state machine, which it owns.
///
/// A turn applies all that has been committed, then publishes one view, hands the events to the watchers, answers whoever
/// waited, and only then tells raft: so whoever has an answer finds its effect in any view, and is before it in no watch.
public final class ApplyLoop {
  private final Loop loop;
  private final Failpoints failpoints;
  private final StateMachine machine;
  private final Waiters waiters;
  private final EffectHandler effects;
  private final RequestTimes times;
  private final AppliedWaits blocked;
  /// The term in which this member leads, as far as this loop has heard; 0 when it does not.
  private long leadership;

  // Gathered in this turn.
  private final List<Event> events = new ArrayList<>();
  /// Whether there were too many events to hold: then watchers read all of the turn from history.
  private boolean overflown;
  private final Queue<Done> done = new ArrayDeque<>();
  private final Queue<Done> reconfigured = new ArrayDeque<>();

  /// The waiter of the entry that is being applied.
  private @Nullable Waiter applying;

  private final List<Message> responses = new ArrayList<>();
  /// Whose entries this turn has applied; null when none.
  private @Nullable Source source;
  /// What has to wait while a snapshot takes the state's place; null when none does.
  private volatile @Nullable Queue<Runnable> installing;
  private volatile long index;
  private long term;
  private long turnBytes;

  private volatile long appliedIndex;
  private volatile long appliedTerm;

  /// Who hands entries over, and hears what became of them. Called on the apply loop.
  public interface Source {
    /// A configuration change was applied or, with node id 0, refused. Before its entry counts as applied.
    ///
    /// @param index of its entry
    void reconfigured(long index, ConfChange change);

    /// The answers of a [Message.StorageApply], once all its entries are applied.
    void applied(List<Message> responses);
  }

  /// What a turn's end and an entry's effects mean to the rest of the member. On the apply loop.
  public interface EffectHandler {
    void handle(Effect effect);

    void applied(Entry entry, ApplyOutcome outcome);

    /// An entry without data was applied.
    void appliedEmpty(Entry entry);

    /// Proposes the NOSPACE alarm of this member, then runs `then`.
    void raiseNoSpace(Runnable then);

    /// The newest view holds what has changed up to revision `upTo`: these events, in order.
    void readable(List<Event> events, long upTo);

    /// The same, but the events were too many to be held: they are to be read from history.
    void readable(long upTo);

    /// Everything up to `index` is applied and published.
    ///
    /// @param bytes of the entries that this turn applied
    void turnEnded(long index, long bytes);

    /// The loop has run its tasks, which may have changed the state without an entry.
    void tasksEnded();

    /// The first entry of this member's own term as leader is applied: it is up to date.
    ///
    /// @param leadership that term
    void leads(long leadership);

    void leadsNoMore();

    /// A snapshot from the leader is to take the state's place; `loaded` hears, on any loop, what it holds.
    void install(Snapshot snapshot, Consumer<StateMachine> loaded);

    /// It has: everything derived from the state is to be derived anew. Its view is published.
    void installed(Snapshot snapshot);
  }

  private record Done(Waiter waiter, ApplyOutcome outcome) {}

  public ApplyLoop(
      World world,
      StateMachine machine,
      Waiters waiters,
      Fairness fairness,
      EffectHandler effects,
      RequestTimes times,
      long startIndex,
      long startTerm,
      Halt halt) {
    this.failpoints = world.failpoints();
    this.machine = machine;
    this.waiters = waiters;
    this.blocked = new AppliedWaits(fairness, this::appliedIndex);
    this.effects = effects;
    this.times = times;
    this.index = startIndex;
    this.term = startTerm;
    this.appliedIndex = startIndex;
    this.loop = world.loops().loop("apply", Integer.MAX_VALUE, this::afterBatch, failure -> failed(failure, halt));
  }

  private void failed(Throwable failure, Halt halt) {
    done.forEach(unanswered -> unanswered.outcome().discard()); // their views would keep the db open
    Stream.concat(done.stream(), reconfigured.stream()).forEach(unanswered -> unanswered.waiter().lost());
    if (applying != null) {
      applying.lost();
    }
    blocked.close();
    halt.because("apply loop", failure);
  }

  public Loop loop() {
    return loop;
  }

  /// This loop, for tasks that keep the rules of a [dev.kvorum.env.ShortTask].
  public Executor shortTasks() {
    return task -> loop.executeShort(task::run);
  }

  public StateMachine machine() {
    loop.assertCurrent();
    return machine;
  }

  /// The last entry whose effects every reader sees. Any thread.
  public long appliedIndex() {
    return appliedIndex;
  }

  /// The term of that entry. Any thread.
  public long appliedTerm() {
    return appliedTerm;
  }

  /// The last entry that is applied, even if its turn has not published it yet. Any thread.
  public long progress() {
    return index;
  }

  /// Whether a snapshot from the leader is taking the state's place. Any thread.
  public boolean isInstalling() {
    return installing != null;
  }

  /// Runs `task` once `wanted` is applied and published, or refuses it when the member stops first. Any thread.
  public void whenApplied(long wanted, WaitingTask task) {
    blocked.add(wanted, task);
  }

  /// Runs a client's task on this loop, unless its request has ended by then. It stays charged meanwhile. Any thread.
  public void runFor(Caller caller, Runnable task, Reply<?> reply) {
    WaitingTask waiting = new WaitingTask(caller.on(Runnable::run), task, reply::refuse);
    if (!loop.offer(waiting::run)) {
      waiting.refuse(EtcdException.of(EtcdError.STOPPED));
    }
  }

  /// Entries that raft says are committed. From the raft loop.
  public void apply(Message.StorageApply message, CommitTime time, Source from) {
    loop.execute(
        ShortApply.isSmall(message.entries())
            ? new ShortApply(message.entries(), machine, decoded -> applyOrDefer(message, decoded, time, from))
            : () -> applyOrDefer(message, List.of(), time, from));
  }

  /// @param decoded the proposals of the first entries
  private void applyOrDefer(Message.StorageApply message, List<Proposal> decoded, CommitTime time, Source from) {
    if (installing != null) {
      installing.add(() -> applyNow(message, decoded, time, from));
    } else {
      applyNow(message, decoded, time, from);
    }
  }

  private void applyNow(Message.StorageApply message, List<Proposal> decoded, CommitTime time, Source from) {
    source = from;
    try {
      for (int i = 0; i < message.entries().size(); i++) {
        apply(message.entries().get(i), i < decoded.size() ? decoded.get(i) : null, time, from);
      }
    } catch (UnappliableException e) {
      throw new IllegalStateException("entry " + (index + 1) + " cannot be applied: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new DiskFailure("apply an entry", e);
    }
    responses.addAll(message.responses());
  }

  /// Hears where the state stands.
  @FunctionalInterface
  public interface Settled {
    void at(long index, long term);
  }

  /// Runs `then`, on this loop, with the last entry applied: between two entries, and not while a snapshot is put in
  /// place. Any thread.
  public void whenSettled(Settled then) {
    loop.execute(
        () -> {
          if (installing == null) {
            then.at(index, term);
          } else {
            installing.add(() -> then.at(index, term));
          }
        });
  }

  /// A snapshot from the leader, durable as file and in the log. What is applied after it waits until it is in place;
  /// meanwhile everyone reads what there was. From the raft loop.
  public void install(Snapshot snapshot) {
    loop.execute(
        () -> {
          if (installing == null) {
            installNow(snapshot);
          } else {
            installing.add(() -> installNow(snapshot));
          }
        });
  }

  private void installNow(Snapshot snapshot) {
    Invariant.check(
        snapshot.index() > index, () -> "a snapshot at " + snapshot.index() + " came when " + index + " was applied");
    endTurn(); // what was applied before it belongs to the state that goes
    Queue<Runnable> waiting = new ArrayDeque<>();
    installing = waiting;
    effects.install(snapshot, received -> loop.execute(() -> installed(snapshot, received, waiting)));
  }

  private void installed(Snapshot snapshot, StateMachine received, Queue<Runnable> waiting) {
    long stored = received.applier().appliedIndex();
    Invariant.check(
        stored >= snapshot.index(), () -> "the database of snapshot " + snapshot.index() + " is at " + stored);
    try {
      machine.become(received);
    } catch (IOException e) {
      throw new DiskFailure("let go of the state before the leader's snapshot", e);
    }
    index = snapshot.index();
    term = snapshot.term();
    machine.keys().publish();
    appliedTerm = term;
    appliedIndex = index;
    effects.installed(snapshot); // first, so that watchers who lost their rights hear nothing new
    effects.readable(machine.keys().currentRevision());
    blocked.advanced();
    installing = null;
    for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
      if (installing == null) {
        next.run();
      } else {
        installing.add(next); // another snapshot came among them
      }
    }
  }

  private void apply(Entry entry, @Nullable Proposal decoded, CommitTime time, Source from) throws IOException {
    if (entry.index() <= index) {
      return; // raft repeats what follows its snapshot after a restart
    }
    if (entry.index() != index + 1) {
      throw new InvariantViolation("entry " + entry.index() + " follows " + index);
    }
    switch (entry.type()) {
      case NORMAL -> {
        failpoints.reach(Failpoint.BEFORE_APPLY_ONE_ENTRY_NORMAL);
        if (entry.data().isEmpty()) {
          machine.applier().applyEmpty(entry.index(), entry.term());
          effects.appliedEmpty(entry);
        } else {
          applyRequest(entry, decoded != null ? decoded : RequestCodec.decode(entry.data().array()), time);
        }
      }
      case CONF_CHANGE -> {
        failpoints.reach(Failpoint.BEFORE_APPLY_ONE_CONF_CHANGE);
        applyConfChange(entry, from);
      }
      case CONF_CHANGE_V2 ->
          throw new UnappliableException("it is a joint configuration change, which etcd never makes");
    }
    applying = null;
    index = entry.index();
    turnBytes += entry.data().size();
    term = entry.term();
  }

  private void applyRequest(Entry entry, Proposal proposal, CommitTime time) throws IOException {
    Waiter waiter = waiters.take(proposal.header().id());
    applying = waiter;
    if (waiter != null) {
      waiter.committed(time);
    } else {
      waiters.unawaited(proposal.request(), entry.data().size());
    }
    long begun = times.now();
    ApplyOutcome outcome =
        machine
            .applier()
            .apply(entry.index(), entry.term(), proposal.header(), proposal.request(), waiter != null);
    times.applied(proposal, outcome, begun);
    times.used(outcome.use());
    if (outcome.changes().isHeld()) {
      events.addAll(outcome.events());
    } else {
      overflown = true;
    }
    effects.applied(entry, outcome);
    finish(waiter, outcome);
  }

  private void applyConfChange(Entry entry, Source from) throws IOException {
    ConfChange.V1 change = ConfChangeCodec.decodeV1(entry.data());
    MembershipChange membership = Memberships.ofRaft(change);
    Waiter waiter = waiters.take(change.id());
    applying = waiter;
    ApplyOutcome outcome =
        machine.applier().applyMembershipChange(entry.index(), entry.term(), membership);
    if (outcome.result() != ApplyOutcome.Result.Skipped.REPLAYED) {
      boolean refused = outcome.refusal() != null;
      from.reconfigured(
          entry.index(), refused ? new ConfChange.V1(change.id(), change.type(), 0, change.context()) : change);
    }
    effects.applied(entry, outcome);
    outcome.effects().forEach(effects::handle);
    if (waiter != null) {
      reconfigured.add(new Done(waiter, outcome));
    }
  }

  private void finish(@Nullable Waiter waiter, ApplyOutcome outcome) {
    for (int i = 0; i < outcome.effects().size(); i++) {
      Effect effect = outcome.effects().get(i);
      if (effect instanceof Effect.RaiseNoSpace && waiter != null) {
        effects.raiseNoSpace(() -> waiter.applied(outcome)); // the client hears only once the alarm is raised
        return;
      }
      effects.handle(effect);
    }
    if (waiter != null) {
      done.add(new Done(waiter, outcome));
    }
  }

  private void afterBatch() {
    endTurn();
    effects.tasksEnded();
  }

  private void endTurn() {
    Source from = source;
    if (from == null) {
      return;
    }
    source = null;
    machine.keys().publish();
    appliedTerm = term;
    appliedIndex = index;
    if (overflown) {
      effects.readable(machine.keys().currentRevision());
    } else if (!events.isEmpty()) {
      effects.readable(events, machine.keys().currentRevision());
    }
    overflown = false;
    events.clear();
    answer(done);
    blocked.advanced();
    from.applied(List.copyOf(responses)); // before its log may let go of them
    responses.clear();
    answer(reconfigured); // only now: raft drops their next change unless it has heard that this one is applied
    effects.turnEnded(index, turnBytes);
    turnBytes = 0;
  }

  private static void answer(Queue<Done> waiting) {
    for (Done one = waiting.poll(); one != null; one = waiting.poll()) {
      one.waiter().applied(one.outcome());
    }
  }

  /// From the raft loop. A leader counts as such here once all before its term is applied.
  ///
  /// @param inTerm in which this member leads from now on; 0 when it leads no more
  public void leadershipChanged(long inTerm, long untilIndex) {
    loop.execute(
        () -> {
          leadership = inTerm;
          if (inTerm == 0) {
            effects.leadsNoMore();
          } else {
            whenApplied(untilIndex, new WaitingTask(Caller.member(loop), () -> leadsIfStill(inTerm), why -> {}));
          }
        });
  }

  /// It may have been overthrown before it was up to date.
  private void leadsIfStill(long inTerm) {
    if (inTerm == leadership) {
      effects.leads(inTerm);
    }
  }

  public void stop() {
    loop.execute(blocked::close);
    loop.stop();
  }

  public boolean awaitStopped(long timeoutNanos) throws InterruptedException {
    return loop.awaitStopped(timeoutNanos);
  }
}
