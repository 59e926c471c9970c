package dev.kvorum.backup.ship;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.backuppb.BackupProgress;
import dev.kvorum.api.backuppb.ProgressQuery;
import dev.kvorum.backup.format.Position;
import dev.kvorum.env.Clock;
import dev.kvorum.member.Extension;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.apply.AppliedPosition;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's part in the backup. Every member buffers the entries that it applies. In each *round*, the leader ships
/// its buffer, and a follower asks the leader how much it may forget. Owned by the apply loop.
public final class ContinuousBackup implements Extension {
  private static final PeerMethod<ProgressQuery, BackupProgress> PROGRESS =
      new PeerMethod<>("backup", ProgressQuery.parser(), BackupProgress.parser());
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
  /// In election timeouts. After a start of all members, each must have had time to read its own marker.
  private static final int CONFIRMATION_WAIT = 10;
  private static final String SHIP = "ship the log";
  private static final String FOLLOW = "get the progress from the leader";
  private static final String FLUSH = "ship its last entries";
  private static final String NOTE = "note its history";
  private static final long ASK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long STOP_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private final MemberView local;
  private final BackupTarget target;
  private final Clock clock;
  private final BackupStatus status;
  private final StoreLoop storeLoop;
  private final HistoryMarker marker;
  private final StorePresence presence;
  private final LogShipper shipper;
  private final SnapshotSchedule snapshots;
  private final BackupListing listing;
  private final StoreCheck storeCheck;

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
  /// When this member first asked the others to confirm its history.
  private @Nullable Long doubtedAtNanos;

  public ContinuousBackup(MemberView local, BackupTarget target) {
    this.local = local;
    this.target = target;
    this.clock = local.world().clock();
    this.status = new BackupStatus(clock);
    this.storeLoop = new StoreLoop("backup-log", local, status);
    this.marker = new HistoryMarker(local);
    this.presence = new StorePresence(local, target);
    this.snapshots = new SnapshotSchedule(local, target, status, presence, () -> mustList = true);
    this.shipper = new LogShipper(local, target, status, marker, snapshots::writeFailed);
    this.listing = new BackupListing(local, target, status, marker);
    this.storeCheck = new StoreCheck(local, target, status, storeLoop, presence);
    this.buffer = emptyBuffer();
  }

  private LogBuffer emptyBuffer() {
    AppliedPosition applied = local.position();
    Position start = new Position(applied.index(), 0, applied.revision(), 0);
    LongSupplier memoryBytes = () -> local.memory().share(Part.BACKUP_BUFFER);
    return new LogBuffer(target.options().bufferBytesMax(), memoryBytes, local.appliedIndex(), start);
  }

  /// Any thread.
  public BackupStatus status() {
    return status;
  }

  /// Any thread.
  public BackupListing listing() {
    return listing;
  }

  public BackupOptions options() {
    return target.options();
  }

  public List<Long> keyIds() {
    return target.keys().ids();
  }

  /// Begins the rounds.
  @Override
  public void ready() {
    local.answer(PROGRESS, (query, reply) -> reply.complete(progressFor(query)));
    storeLoop.attempt(NOTE, marker::read, () -> {});
    storeLoop.attempt("list the store", this::tryStore, () -> {});
    tick();
  }

  /// A follower loads the store's library, and shows wrong credentials, before it has to take over.
  private void tryStore() throws IOException {
    presence.check();
    target.store().list("");
  }

  /// Names the history even before the store has answered, so that the next leader does not begin another one.
  private BackupProgress progressFor(ProgressQuery query) {
    return query.getClusterId() == local.clusterId()
        ? status.progress().toBuilder().setHistoryId(marker.known()).build()
        : BackupProgress.getDefaultInstance();
  }

  @Override
  public void applied(Entry entry, Changes changes, long revision) {
    buffer.add(entry, clock.wallMillis(), !local.isReady(), revision, changes);
    if (isLeader && !hasFailed && buffer.isFilling()) {
      beginRound();
    } else if (!isLeader && buffer.isFilling() && clock.nanos() - askedAtNanos >= ASK_NANOS_MIN) {
      askLeader();
    }
  }

  @Override
  public void stateReplaced() {
    buffer = emptyBuffer();
  }

  @Override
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
    local.loop().schedule(target.options().intervalNanos(), this::tick);
  }

  private boolean mayShip() {
    return isLeader && local.isReady() && !local.isDamaged();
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
          if (marker.isInDoubt()) {
            return this::settleDoubt;
          }
          List<LogShipper.Tail> tails = shipper.readTails();
          return () -> catchUp(tails);
        };
    storeLoop.submit(SHIP, listing, this::abortRound);
  }

  /// Takes the history from any member whose marker is not in doubt. If there is none, the whole cluster may be a
  /// clone, and begins a history of its own.
  private void settleDoubt() {
    abortRound();
    MembershipView members = local.state().membership();
    long sinceNanos = Objects.requireNonNullElse(doubtedAtNanos, clock.nanos());
    doubtedAtNanos = sinceNanos;
    if (members.voters().size() > 1 && clock.nanos() - sinceNanos < CONFIRMATION_WAIT * local.electionNanos()) {
      for (ClusterMember other : members.others(local.memberId())) {
        local.ask(other.id(), PROGRESS.question(query()), told -> endDoubt(told.getHistoryId()), why -> {});
      }
    } else if (mayShip()) {
      LOG.warn("the data directory is a copy, has moved or was forced into a new cluster; the backup begins anew");
      endDoubt(target.newId());
    }
  }

  private void endDoubt(int historyId) {
    StoreLoop.Work work =
        () -> {
          if (historyId != 0 && marker.isInDoubt()) {
            marker.write(historyId);
            status.succeeded(NOTE);
            return this::beginRound;
          }
          return () -> {};
        };
    storeLoop.submit(NOTE, work, () -> {});
  }

  private ProgressQuery query() {
    return ProgressQuery.newBuilder().setClusterId(local.clusterId()).build();
  }

  /// After the read index, this member has applied every entry that another member can have shipped.
  private void catchUp(@Nullable List<LogShipper.Tail> tails) {
    Runnable ship = () -> local.whenSettled(() -> ship(tails));
    local.afterReadIndex(ship, why -> local.loop().execute(this::abortRound));
  }

  private void ship(@Nullable List<LogShipper.Tail> tails) {
    if (!mayShip() || mustList) { // another member may have led and shipped since the round began
      abortRound();
      beginRound();
      return;
    }
    BufferedLog log = buffer.view(clock.wallMillis());
    long viewedAtNanos = clock.nanos();
    StoreLoop.Work work =
        () -> {
          presence.check();
          Shipment shipment = shipper.ship(tails, log);
          status.succeeded(SHIP);
          return () -> local.whenSettled(() -> endRound(shipment, tails != null, viewedAtNanos));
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
            .setUnrestoredHistory(shipper.unrestored())
            .setReplacingHistory(shipper.replacing())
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
    long leader = local.raft().lead();
    if (leader != 0 && leader != local.memberId()) {
      local.ask(leader, PROGRESS.question(query()), this::follow, this::unanswered);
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
      storeCheck.proceed(progress);
    }
  }

  private void flush() {
    if (isLeader && !isFlushing && !local.isDamaged()) {
      isFlushing = true;
      BufferedLog log = buffer.view(clock.wallMillis());
      StoreLoop.Action flush =
          () -> {
            presence.check();
            shipper.flush(log);
          };
      storeLoop.attempt(FLUSH, flush, this::endFlush);
    }
  }

  /// Waits briefly for the store to take the last entries.
  @Override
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
