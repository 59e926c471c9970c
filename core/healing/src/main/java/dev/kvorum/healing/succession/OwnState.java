package dev.kvorum.healing.succession;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.api.healingpb.StoredSuccession;
import dev.kvorum.api.healingpb.WriteCheck;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.Obstacles;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.StartStatus;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.CheckedFile;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's lineage and pledge, and what it tells others of itself.
///
/// Any thread may read, and leave a lineage or a plan for the *owner*. Only the owner writes the file. That is the
/// starting thread, and later the loop of [Succession].
final class OwnState {
  private static final Logger LOG = LoggerFactory.getLogger(OwnState.class);
  private static final Plan NO_PLAN = Plan.getDefaultInstance();

  private final World world;
  private final MemberConfig config;
  private final CheckedFile file;
  private final MemberState fixed;
  private final KnownMembers known;
  private final StartStatus status;
  /// The pledge, or a plan that waits for the owner.
  private final AtomicReference<Plan> held = new AtomicReference<>(NO_PLAN);
  private final AtomicReference<Lineage> heard = new AtomicReference<>(Lineage.getDefaultInstance());
  private volatile StoredSuccession stored = StoredSuccession.getDefaultInstance();
  private volatile Data data = new Data.Opening();
  private volatile Failure failure = new Failure(0, "");
  private volatile String activity = "";
  private volatile long diskFreeBytes;
  private volatile WriteCheck writeCheck = WriteCheck.getDefaultInstance();

  private record Failure(long planId, String why) {}

  /// @param keyBytesMax the memory that this member has for keys and leases
  /// @param onState hears each state that the member enters
  OwnState(World world, MemberConfig config, MemberSettings settings, long keyBytesMax, Consumer<StartState> onState) {
    this.world = world;
    this.config = config;
    this.file = new CheckedFile(world.disk(), config.successionFile());
    this.known = new KnownMembers(new CheckedFile(world.disk(), config.knownMembersFile()));
    this.status = new StartStatus(new Roles(config, this::lineage), settings, onState);
    this.fixed =
        MemberState.newBuilder()
            .setRunId(world.random().nextLong())
            .setName(config.name())
            .addAllPeerUrls(config.advertised().peer())
            .setTokenHash(config.cluster().tokenHash())
            .setHasReplicaFlag(config.cluster().isReadReplica())
            .setHasForceFlag(config.cluster().forceNew())
            .setHasBackup(settings.getBackupUrlHash() != 0)
            .setLearnersMax(config.cluster().learnersMax())
            .setSettings(settings)
            .setKeyBytesMax(keyBytesMax)
            .setQuotaBytes(config.backend().quotaBytes())
            .setWalBytes(SetAside.walBytes(config))
            .build();
  }

  // ---- Any thread ----

  Lineage lineage() {
    return stored.getLineage();
  }

  StartStatus status() {
    return status;
  }

  long keyBytesMax() {
    return fixed.getKeyBytesMax();
  }

  /// The default instance if there is none.
  Plan pledge() {
    return stored.getPledge();
  }

  boolean isFounderOf(Plan plan) {
    return !Collections.disjoint(plan.getFounderUrlsList(), config.advertised().peer());
  }

  Data data() {
    return data;
  }

  /// Without the log of a running member. The plan is read before the lineage, which the owner sets first, so a founder
  /// never seems to have withdrawn a plan that it has carried out.
  MemberState.Builder now() {
    Plan plan = Objects.requireNonNull(held.get());
    StoredSuccession durable = stored;
    Failure last = failure;
    MemberState.Builder state = data.describe(fixed.toBuilder());
    if (state.getPhase() == MemberState.Phase.PLEDGED && Lineages.idOf(plan) != Lineages.idOf(durable.getPledge())) {
      state.setPhase(MemberState.Phase.WAITING);
    }
    Obstacle obstacle = status.obstacle();
    return state.setPlan(plan)
        .setLineage(durable.getLineage())
        .setStartState(status.state().label())
        .setActivity(obstacle == null || !activity.isEmpty() ? activity : Obstacles.describe(obstacle))
        .setDiskFreeBytes(diskFreeBytes)
        .setFreeBytes(Math.max(0, diskFreeBytes - fixed.getWalBytes()))
        .addAllKnownMembers(known.all())
        .setWriteCheck(writeCheck)
        .setFailedPlanId(last.planId())
        .setFailure(last.why());
  }

  void hear(Lineage lineage) {
    if (lineage.getPlanId() != 0 && !lineage.equals(lineage())) {
      MemberState member = now().build();
      heard.updateAndGet(
          old -> Lineages.afterHearing(old.getPlanId() == 0 ? Lineages.of(member) : old, lineage, member));
    }
  }

  /// Whether a successor has replaced that cluster, even if the owner has not recorded it yet.
  boolean isReplaced(long clusterId) {
    return Objects.requireNonNull(heard.get()).getAncestorIdsList().contains(clusterId)
        || lineage().getAncestorIdsList().contains(clusterId);
  }

  WriteCheck writeCheck() {
    return writeCheck;
  }

  void report(WriteCheck result) {
    writeCheck = result;
  }

  /// A member holds one plan at a time. A pledge gives way only to a plan that descends from it.
  void offer(Plan plan) {
    held.updateAndGet(
        current -> {
          boolean descends = plan.getResult().getAncestorIdsList().contains(current.getResult().getClusterId());
          boolean isFree = current.equals(NO_PLAN) || (descends && current.equals(pledge()) && !isFounderOf(current));
          return isFree && Lineages.idOf(plan) != failure.planId() ? plan : current;
        });
  }

  // ---- The owner ----

  /// Reads the file, if there is one. The members tell each other their lineage, so a damaged file stops no member.
  void load() throws IOException {
    try {
      if (world.disk().exists(file.path())) {
        StoredSuccession read = StoredSuccession.parseFrom(file.read());
        world.disk().syncNames(file.path()); // a process that was killed may not have synced the name
        stored = read;
        if (read.hasPledge()) {
          held.set(read.getPledge());
        }
      }
    } catch (CorruptionException | InvalidProtocolBufferException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("ignored the record of the last `etcdctl cluster` command");
    }
  }

  KnownMembers known() {
    return known;
  }

  long pledgeAgeMillis() {
    return world.clock().wallMillis() - stored.getPledgedAtMillis();
  }

  void set(Data current) {
    data = current;
  }

  /// Staged data counts as free space, because a plan uses it or deletes it.
  void measure() throws IOException {
    if (config.healing().allowsCommands()) {
      long freeBytes = new SetAside(world, config).diskFreeBytes();
      diskFreeBytes = Math.max(freeBytes, freeBytes + StagedData.bytesOfAll(world.disk(), config)); // no overflow
    }
  }

  void report(String currentActivity) {
    activity = currentActivity;
  }

  /// Records the lineage in a new member directory. Drops one that an operator's work by hand has made obsolete.
  void match(Bootstrap boot) throws IOException {
    boolean hasLineage = lineage().getPlanId() != 0;
    if (boot.forced() || (hasLineage && !Lineages.clusterIds(lineage()).contains(boot.clusterId()))) {
      world.disk().delete(file.path());
      stored = StoredSuccession.getDefaultInstance();
      held.set(NO_PLAN);
    } else if (hasLineage && !world.disk().exists(file.path())) {
      store(stored);
    }
    known.load(world.disk(), boot.forced());
  }

  /// Takes over the latest lineage that was heard, which can end a pledge.
  ///
  /// @return whether it is the result of another command than before
  boolean adopt() throws IOException {
    Lineage news = Objects.requireNonNull(heard.get());
    if (news.getPlanId() == 0) {
      return false;
    }
    MemberState member = now().build();
    Lineage next = Lineages.afterHearing(Lineages.of(member), news, member);
    boolean isNew = next.getPlanId() != 0 && !next.equals(lineage()) && follow(next, member);
    heard.compareAndSet(news, Lineage.getDefaultInstance());
    return isNew;
  }

  private boolean follow(Lineage next, MemberState member) throws IOException {
    boolean isNew =
        next.getPlanId() != lineage().getPlanId()
            || (next.getAncestorIdsList().contains(member.getClusterId())
                && !lineage().getAncestorIdsList().contains(member.getClusterId()));
    Plan pledge = pledge();
    StoredSuccession changed = PledgeRules.withLineage(stored, next);
    if (member.getClusterId() != 0 || world.disk().exists(file.path())) {
      store(changed);
    } else {
      stored = changed; // an empty directory stays empty
    }
    if (!changed.hasPledge()) {
      release(pledge);
    }
    return isNew;
  }

  /// The plan that waits for the owner, or null.
  @Nullable Plan offered() {
    Plan plan = Objects.requireNonNull(held.get());
    return Lineages.idOf(plan) == Lineages.idOf(pledge()) ? null : plan;
  }

  void pledge(Plan plan) throws IOException {
    StoredSuccession.Builder changed = stored.toBuilder();
    if (changed.hasPledge()) {
      changed.addEarlierPledges(changed.getPledge());
    }
    store(changed.setPledge(plan).setPledgedAtMillis(world.clock().wallMillis()).build());
    held.set(plan);
  }

  /// Refuses an offered plan, or ends the pledge to it.
  void giveUp(Plan plan, String why) throws IOException {
    failure = new Failure(Lineages.idOf(plan), why);
    activity = "";
    if (Lineages.idOf(plan) == Lineages.idOf(pledge())) {
      StoredSuccession.Builder changed = stored.toBuilder().clearPledge();
      int last = changed.getEarlierPledgesCount() - 1;
      store(
          (last < 0 ? changed : changed.setPledge(changed.getEarlierPledges(last)).removeEarlierPledges(last)).build());
    }
    release(plan);
  }

  private void release(Plan plan) {
    held.updateAndGet(current -> Lineages.idOf(current) == Lineages.idOf(plan) ? pledge() : current);
  }

  /// For the founder, whose new member directory has no file yet.
  void found(Plan plan) throws IOException {
    store(StoredSuccession.newBuilder().setLineage(plan.getResult()).build());
    held.set(NO_PLAN);
  }

  private void store(StoredSuccession next) throws IOException {
    world.disk().createDirectories(config.memberDir());
    file.write(next.toByteArray());
    world.disk().syncNames(config.memberDir());
    stored = next;
  }
}
