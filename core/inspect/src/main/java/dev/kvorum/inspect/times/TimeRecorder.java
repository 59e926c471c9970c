package dev.kvorum.inspect.times;

import dev.kvorum.api.inspectpb.PeerTimes;
import dev.kvorum.env.Clock;
import dev.kvorum.member.MemberView;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Dates the revisions of a running member. In each second, it gets a confirmation for [TimeKeeping] from a read index.
/// It saves new spans, and asks the other members for their clocks and for the times that this member has missed.
///
/// Owned by the apply loop, unless a method says otherwise.
public final class TimeRecorder {
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The pause between two questions to the peers doubles up to this. Missing times are given up then.
  private static final int PAUSE_TICKS_MAX = 64;

  private final MemberView local;
  private final Clock machineClock;
  private final ClusterClock clock;
  private final TimesSaver saver;
  private final TimeKeeping keeping;
  private final TimeExchange exchange;

  private boolean isConfirming;
  /// The first revision whose time the peers may know better; 0 for none.
  private long missingFrom;
  /// The spans up to this revision have been examined for `missingFrom`.
  private long examinedRevision;
  private boolean isAsking;
  private int pauseTicks = 1;
  private int ticksSinceAsking;

  /// Reads the file, so call it before the loops start.
  public TimeRecorder(MemberView local) {
    this.local = local;
    this.machineClock = local.world().clock();
    this.clock = new ClusterClock(machineClock);
    this.saver = new TimesSaver(local);
    this.keeping = new TimeKeeping(saver.saved(), clock.nowMillis());
    this.exchange = new TimeExchange(local, clock, keeping::spans);
  }

  /// Any thread.
  public long nowMillis() {
    return clock.nowMillis();
  }

  /// Any thread.
  ///
  /// @param newestRevision that of a view which was taken before this call
  public RevisionTimes timesUpTo(long newestRevision) {
    return keeping.timesUpTo(newestRevision);
  }

  public void start() {
    tick();
  }

  /// An entry was applied, and the keys are now at `newRevision`.
  public void reached(long newRevision) {
    if (newRevision != keeping.revision()) {
      keeping.reached(newRevision, clock.nowMillis());
      saver.save(keeping.spans());
    }
  }

  public void stateReplaced() {
    reached(local.position().revision());
  }

  private void tick() {
    local.loop().schedule(TICK_NANOS, this::tick);
    if (!isConfirming && local.raft().lead() != 0) {
      confirm();
    }
    noteMissingTimes();
    ticksSinceAsking++;
    if (!isAsking && (ticksSinceAsking >= pauseTicks || clock.hasMachineClockStepped())) {
      isAsking = true;
      ticksSinceAsking = 0;
      exchange.ask(missingFrom, this::heard);
    }
    saver.save(keeping.spans());
  }

  private void confirm() {
    long askedNanos = machineClock.nanos();
    isConfirming = true;
    local.afterReadIndex(() -> confirmed(askedNanos), why -> local.loop().execute(() -> isConfirming = false));
  }

  private void confirmed(long askedNanos) {
    isConfirming = false;
    long nowMillis = clock.nowMillis();
    long askedMillis = nowMillis - TimeUnit.NANOSECONDS.toMillis(machineClock.nanos() - askedNanos);
    keeping.confirmed(local.position().revision(), askedMillis, nowMillis);
    saver.save(keeping.spans());
  }

  private void noteMissingTimes() {
    long first = keeping.spans().firstImprecise(examinedRevision + 1);
    examinedRevision = keeping.spans().lastRevision();
    if (first != 0) {
      missingFrom = missingFrom == 0 ? first : Math.min(missingFrom, first);
      pauseTicks = 1;
    }
  }

  private void heard(List<TimeExchange.Answer> answers) {
    isAsking = false;
    if (!answers.isEmpty() || clock.hasMachineClockStepped()) {
      adjustClock(answers);
    }
    for (TimeExchange.Answer answer : answers) {
      PeerTimes times = answer.times();
      if (times.getTimesCount() > 0 && clock.agreesWith(answer.offsetMillis())) {
        keeping.narrowBy(TimeExchange.spansOf(times));
      }
    }
    pauseTicks = Math.min(2 * pauseTicks, PAUSE_TICKS_MAX);
    missingFrom = missingFrom == 0 || pauseTicks == PAUSE_TICKS_MAX ? 0 : keeping.spans().firstImprecise(missingFrom);
    saver.save(keeping.spans());
  }

  private void adjustClock(List<TimeExchange.Answer> answers) {
    long stepMillis = clock.adjust(answers.stream().map(TimeExchange.Answer::machineOffsetMillis).toList());
    if (Math.abs(stepMillis) > ClusterClock.TOLERANCE_MILLIS) {
      keeping.clockStepped(stepMillis);
      examinedRevision = 0;
    }
    keeping.doubt(clock.doubtMillis());
  }
}
