package dev.kvorum.member.backup.ship;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.backuppb.BackupProgress;
import dev.kvorum.api.backuppb.ProgressQuery;
import dev.kvorum.env.Clock;
import dev.kvorum.member.backup.format.Position;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.MemoryPlan.Part;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.host.BackupTarget;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.keys.Changes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A member's part in the backup. Every member buffers the entries that it applies. In each *round*, the leader ships
/// its buffer, and a follower asks the leader how much it may forget. Owned by the apply loop.
public final class ContinuousBackup {
  private static final PeerMethod<ProgressQuery, BackupProgress> PROGRESS =
      new PeerMethod<>("backup", ProgressQuery.parser(), BackupProgress.parser());
  private static final String SHIP = "ship the log";
  private static final String FOLLOW = "get the progress from the leader";
  private static final String FLUSH = "ship its last entries";
  private static final String NOTE = "note its history";
  private static final long ASK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long STOP_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private final MemberParts parts;
  private final BackupTarget target;
  private final Clock clock;
  private final MemoryBudget memory;
  private final BackupStatus status;
  private final StoreLoop storeLoop;
  private final HistoryMarker marker;
  private final LogShipper shipper;
  private final SnapshotSchedule snapshots;
  private final BackupListing listing;

  private LogBuffer buffer;
  private boolean isLeader;
  private boolean isShipping;
  private boolean isFlushing;
  private boolean isNoting;

  /// After a failed round, the next one waits for the interval.
  private boolean hasFailed;

  /// Whether the store may hold objects that the shipper does not know.
  private boolean mustList = true;

  private long listedAtNanos;
  private long askedAtNanos;

  public ContinuousBackup(MemberParts parts, BackupTarget target, MemoryBudget memory) {
    this.parts = parts;
    this.target = target;
    this.clock = parts.world().clock();
    this.memory = memory;
    this.status = new BackupStatus(clock);
    this.storeLoop = new StoreLoop("backup-log", parts, status);
    this.marker = new HistoryMarker(parts.world().disk(), parts.config());
    this.shipper = new LogShipper(parts, target, status, marker);
    this.snapshots = new SnapshotSchedule(parts, target, status, () -> mustList = true);
    this.listing = new BackupListing(parts, target, status, marker);
    this.buffer = emptyBuffer();
  }

  private LogBuffer emptyBuffer() {
    StateMachine machine = parts.machine();
    Position start = new Position(machine.applier().appliedIndex(), 0, machine.keys().currentRevision(), 0);
    LongSupplier memoryBytes = () -> memory.share(Part.BACKUP_BUFFER);
    return new LogBuffer(target.options().bufferBytesMax(), memoryBytes, parts.applyLoop().appliedIndex(), start);
  }

  /// Any thread.
  public BackupStatus status() {
    return status;
  }

  /// Any thread.
  public BackupListing listing() {
    return listing;
  }

  /// Begins the rounds, once the member is ready.
  public void start() {
    parts.methods().answer(PROGRESS, (query, reply) -> reply.complete(progressFor(query)));
    storeLoop.attempt(NOTE, marker::read, () -> {});
    // A follower loads the store's library, and shows wrong credentials, before it has to take over.
    storeLoop.attempt("list the store", () -> target.store().list(""), () -> {});
    tick();
  }

  /// Names the history even before the store has answered, so that the next leader does not begin another one.
  private BackupProgress progressFor(ProgressQuery query) {
    return query.getClusterId() == parts.clusterId()
        ? status.progress().toBuilder().setHistoryId(marker.known()).build()
        : BackupProgress.getDefaultInstance();
  }

  public void applied(Entry entry, Changes changes) {
    boolean isLate = !parts.isReady().getAsBoolean();
    buffer.add(entry, clock.wallMillis(), isLate, parts.machine().keys().currentRevision(), changes);
    if (isLeader && !hasFailed && buffer.isFilling()) {
      beginRound();
    } else if (!isLeader && buffer.isFilling() && clock.nanos() - askedAtNanos >= ASK_NANOS_MIN) {
      askLeader();
    }
  }

  /// A snapshot from the leader has replaced the state.
  public void stateReplaced() {
    buffer = emptyBuffer();
  }

  public void leads(boolean leads) {
    if (!leads) {
      flush();
    }
    isLeader = leads;
    mustList = true;
    beginRound();
  }

  private void tick() {
    status.buffered(buffer.heldBytes());
    if (isLeader) {
      beginRound();
    } else {
      askLeader();
    }
    parts.loop().schedule(target.options().intervalNanos(), this::tick);
  }

  private boolean mayShip() {
    return isLeader && parts.isReady().getAsBoolean() && !parts.damage().isFound();
  }

  private void beginRound() {
    if (isShipping || !mayShip()) {
      return;
    }
    isShipping = true;
    hasFailed = false;
    if (!mustList && clock.nanos() - listedAtNanos < target.options().idleNanos()) {
      catchUp(null);
      return;
    }
    mustList = false;
    listedAtNanos = clock.nanos();
    StoreLoop.Work listing =
        () -> {
          List<LogShipper.Tail> tails = shipper.readTails();
          return () -> catchUp(tails);
        };
    storeLoop.submit(SHIP, listing, this::abortRound);
  }

  /// After the read index, this member has applied every entry that another member can have shipped.
  private void catchUp(@Nullable List<LogShipper.Tail> tails) {
    Runnable ship = () -> parts.applyLoop().whenSettled((index, term) -> ship(tails));
    parts.raftLoop().readIndex().await(parts.loop(), ship, why -> parts.loop().execute(this::abortRound));
  }

  private void ship(@Nullable List<LogShipper.Tail> tails) {
    if (!mayShip()) {
      abortRound();
      return;
    }
    BufferedLog log = buffer.view(clock.wallMillis());
    long viewedAtNanos = clock.nanos();
    StoreLoop.Work work =
        () -> {
          Shipment shipment = shipper.ship(tails, log);
          status.succeeded(SHIP);
          return () -> parts.applyLoop().whenSettled((index, term) -> endRound(shipment, tails != null, viewedAtNanos));
        };
    storeLoop.submit(SHIP, work, this::abortRound);
  }

  private void endRound(Shipment shipment, boolean hasListed, long viewedAtNanos) {
    isShipping = false;
    endViews();
    buffer.release(shipment.tail().index());
    status.update(
        BackupProgress.newBuilder()
            .setHistoryId(shipment.history().id())
            .setIndex(shipment.tail().index())
            .setLagNanos(shipment.isRestorable() ? clock.nanos() - viewedAtNanos : status.progress().getLagNanos())
            .setSnapshotMillis(shipment.snapshot() == null ? 0 : shipment.snapshot().end().timeMillis())
            .build());
    if (mayShip() && !mustList) {
      snapshots.proceed(shipment, hasListed, buffer.end(clock.wallMillis()));
    }
  }

  private void abortRound() {
    isShipping = false;
    endViews();
    hasFailed = true;
    mustList = true;
  }

  private void endFlush() {
    isFlushing = false;
    endViews();
  }

  private void endViews() {
    if (!isShipping && !isFlushing) {
      buffer.viewsEnded();
    }
  }

  private void askLeader() {
    askedAtNanos = clock.nanos();
    long leader = parts.raftLoop().status().lead();
    if (leader != 0 && leader != parts.memberId()) {
      ProgressQuery query = ProgressQuery.newBuilder().setClusterId(parts.clusterId()).build();
      parts.ask(leader, PROGRESS, query, this::follow, this::unanswered);
    }
  }

  private void unanswered(EtcdException why) {
    if (status.progress().getLagNanos() > target.options().idleNanos()) {
      status.warn(FOLLOW, why.text() + "; the leader must be Kvorum with --backup-url");
    }
  }

  private void follow(BackupProgress progress) {
    status.succeeded(FOLLOW);
    if (progress.getHistoryId() == 0 || isLeader) {
      return;
    }
    if (progress.getHistoryId() != marker.known() && !isNoting) {
      isNoting = true;
      storeLoop.attempt(NOTE, () -> marker.write(progress.getHistoryId()), () -> isNoting = false);
    }
    if (progress.getIndex() != 0) {
      status.update(progress);
      buffer.release(progress.getIndex());
    }
  }

  private void flush() {
    if (isLeader && !isFlushing && !parts.damage().isFound()) {
      isFlushing = true;
      BufferedLog log = buffer.view(clock.wallMillis());
      storeLoop.attempt(FLUSH, () -> shipper.flush(log), this::endFlush);
    }
  }

  /// Waits briefly for the store to take the last entries. Any thread, after the backend loop was told to stop.
  ///
  /// @param hasApplyLoopEnded whether the caller now owns the buffer
  public void stop(boolean hasApplyLoopEnded) throws InterruptedException {
    try {
      if (hasApplyLoopEnded) {
        flush();
      }
      listing.stop(STOP_NANOS);
      snapshots.stop(STOP_NANOS);
      if (!storeLoop.stop(STOP_NANOS) && hasApplyLoopEnded && isFlushing) {
        status.warn(FLUSH, "the store has not answered before the stop");
      }
    } finally {
      target.store().close();
    }
  }
}
