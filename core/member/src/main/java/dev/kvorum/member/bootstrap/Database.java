package dev.kvorum.member.bootstrap;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Checksums;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.World;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.request.MemoryPlan;
import dev.kvorum.member.storage.BackendLog;
import dev.kvorum.state.Quota;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BackendCommit;
import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.backend.ReceivedDigests;
import dev.kvorum.state.keys.IndexFile;
import dev.kvorum.state.keys.TooManyKeysException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the backend database at a start.
final class Database {
  private static final Logger LOG = LoggerFactory.getLogger(Database.class);

  /// Some ARM kernels give a process only 512 GiB of address space, and a defragmentation maps two files.
  private static final long MAPPED_QUOTA_BYTES_MAX = 48L << 30;

  private Database() {}

  static StateMachine open(World world, MemberConfig config, HealingLog healing) throws IOException {
    long begun = world.clock().nanos();
    StateMachine machine = load(world, config);
    LOG.atInfo()
        .addKeyValue("path", config.dbFile().toString())
        .addKeyValue("took", Duration.ofNanos(world.clock().nanos() - begun))
        .log("opened backend db");
    try {
      requireAsReceived(world, machine.backend());
      reportRebuild(machine.backend(), healing);
      defragment(world, config, machine);
      return machine;
    } catch (IOException | RuntimeException e) {
      machine.close();
      throw e;
    }
  }

  private static StateMachine load(World world, MemberConfig config) throws IOException {
    try {
      return StateMachine.open(
          world.disk(), config.dbFile(), options(world, config), world.loops().workers(),
          new IndexFile(world.disk(), config.indexFile()), config.healing().checksums() ? config.checksumFile() : null,
          config.backend().heapBytesMax());
    } catch (TooManyKeysException e) {
      throw new IOException(
          ("the keys and leases in %s need about %s of heap, and this member has %s for them; give it %d MiB of memory"
                  + " (the container's limit, or KVORUM_MEMORY), or, if most of the store is uncompacted history,"
                  + " stop all members and run etcdutl compact for each")
              .formatted(
                  config.dbFile(), ByteSize.text(e.neededBytes()), ByteSize.text(config.backend().heapBytesMax()),
                  MemoryPlan.memoryMibFor(e.neededBytes())),
          e);
    }
  }

  private static void requireAsReceived(World world, Backend backend) throws IOException {
    new ReceivedDigests(world.disk(), backend.file()).forgetBefore(backend);
    backend.requireUndamaged();
  }

  private static void reportRebuild(Backend backend, HealingLog healing) throws IOException {
    Checksums checksums = backend.checksums();
    String reason = checksums == null ? null : checksums.rebuildReason();
    if (reason != null && backend.committedIndex() > 0) {
      healing.report(
          HealingStep.CHECKSUMS_REBUILT, reason, "the member accepts the database as it is, and finds later changes");
    }
  }

  /// `--bootstrap-defrag-threshold-megabytes`: defragments a db with enough free space before clients are served.
  private static void defragment(World world, MemberConfig config, StateMachine machine) throws IOException {
    long thresholdBytes = config.backend().defragmentFreeBytes();
    if (thresholdBytes <= 0) {
      return;
    }
    BackendSize size = machine.backend().size();
    if (size.bytes() - size.inUseBytes() < thresholdBytes) {
      BackendLog.notDefragmenting(size, thresholdBytes);
      return;
    }
    BackendLog.defragmenting(config.dbFile(), size);
    long begun = world.clock().nanos();
    BackendCommit commit = machine.backend().defragment();
    machine.keys().committed(commit);
    BackendLog.defragmented(config.dbFile(), size, commit.size(), world.clock().nanos() - begun);
  }

  private static StateOptions options(World world, MemberConfig config) {
    return new StateOptions(
        new Quota(config.backend().quotaBytes()),
        StateOptions.leaseTtlMinSeconds(
            config.raft().electionTicks(), TimeUnit.NANOSECONDS.toMillis(config.raft().tickNanos())),
        config.cluster().learnersMax(),
        config.leases().persistCheckpoints(),
        BoltOptions.defaults()
            .withNoSync(config.log().wal().unsafeNoSync())
            .withInitialMapBytes(mapBytes(config))
            .withJournaledBytesMin(config.backend().indexFile().readBytesMax())
            .withCacheBytes(config.backend().cacheBytes()),
        world.failpoints(),
        config.batches().changesHeld());
  }

  /// Twice the quota, which costs only address space. A file that outgrows its mapping is mapped again, and the apply
  /// loop waits while the kernel removes the old mapping.
  private static long mapBytes(MemberConfig config) {
    long quotaBytes = Math.clamp(config.backend().quotaBytes(), 0, MAPPED_QUOTA_BYTES_MAX);
    return Math.max(BoltOptions.defaults().initialMapBytes(), 2 * quotaBytes);
  }
}
