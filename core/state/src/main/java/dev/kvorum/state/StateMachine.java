package dev.kvorum.state;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.state.alarm.Alarms;
import dev.kvorum.state.auth.AuthStore;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.MetaKey;
import dev.kvorum.state.backend.UnappliableException;
import dev.kvorum.state.keys.IndexFile;
import dev.kvorum.state.keys.KvStore;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.TooManyKeysException;
import dev.kvorum.state.lease.Lease;
import dev.kvorum.state.lease.LeaseExpiry;
import dev.kvorum.state.lease.Leases;
import dev.kvorum.state.membership.Membership;
import dev.kvorum.state.membership.StoredConfState;
import dev.kvorum.state.schema.Schema;
import dev.kvorum.state.schema.SchemaException;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// All that members agree on, opened from one db file, and the [Applier] that changes it.
///
/// ```java
/// StateMachine state = StateMachine.open(disk, file, options);
/// for (Entry entry : log after state.applier().appliedIndex()) {
///   Proposal proposal = RequestCodec.decode(entry.data());
///   ApplyOutcome outcome = state.applier().apply(entry.index(), entry.term(), proposal.header(), proposal.request());
/// }
/// state.keys().publish();                          // readers see it
/// WriteBatch batch = state.backend().take();       // now and then: to the backend loop, and back
/// ```
/// The apply loop owns it and everything it hands out, except for what [Backend] and [KvStore] give to other loops.
/// Nobody keeps what it hands out: a snapshot from the leader replaces all of it at once ([#become]).
public final class StateMachine implements AutoCloseable {
  private final StateOptions options;
  private final Executor helpers;
  private final @Nullable IndexFile indexFile;
  private final @Nullable Path checksumFile;
  private volatile Loaded loaded;

  /// What one file holds, and what changes it.
  private record Loaded(
      Backend backend,
      KvStore keys,
      Leases leases,
      Alarms alarms,
      Membership membership,
      AuthStore auth,
      Schema schema,
      Applier applier) {
    void close() throws IOException {
      keys.close();
      leases.close();
      backend.close();
    }
  }

  private StateMachine(
      StateOptions options, Executor helpers, @Nullable IndexFile indexFile, @Nullable Path checksumFile,
      Loaded loaded) {
    this.checksumFile = checksumFile;
    this.indexFile = indexFile;
    this.options = options;
    this.helpers = helpers;
    this.loaded = loaded;
  }

  /// Opens or creates the db and loads all of it but the values.
  ///
  /// @throws UnappliableException when this program must not use it: another schema, a cluster version above ours,
  ///     records that are none
  /// @throws dev.kvorum.bolt.FileLockedException when another process has it open
  /// @param helpers who may take part in reading a large file; it is fine if nobody does
  public static StateMachine open(Disk disk, Path file, StateOptions options, Executor helpers) throws IOException {
    return open(disk, file, options, helpers, null, null, Long.MAX_VALUE);
  }

  /// The same, but takes the key index from `indexFile` if that file exists and fits the db.
  ///
  /// @param checksumFile null for no checksums
  /// @throws TooManyKeysException if the state needs more than `heapBytesMax`
  public static StateMachine open(
      Disk disk, Path file, StateOptions options, Executor helpers, @Nullable IndexFile indexFile,
      @Nullable Path checksumFile, long heapBytesMax)
      throws IOException {
    Loaded loaded = load(disk, file, options, helpers, indexFile, checksumFile, heapBytesMax);
    return new StateMachine(options, helpers, indexFile, checksumFile, loaded);
  }

  /// The same, reading alone.
  public static StateMachine open(Disk disk, Path file, StateOptions options) throws IOException {
    return open(disk, file, options, nobody -> {});
  }

  /// As [#open], for another file under the same options: what a leader sent to replace everything there is. Any thread.
  public StateMachine openReceived(Disk disk, Path file, long heapBytesMax) throws IOException {
    return open(disk, file, options, helpers, indexFile, checksumFile, heapBytesMax);
  }

  /// Becomes what `received` is, which must not be used any more. What is here is let go: views that readers hold stay
  /// good until they close them.
  public void become(StateMachine received) throws IOException {
    Loaded before = loaded;
    loaded = received.loaded;
    before.backend().markDeleted();
    before.close();
  }

  private static Loaded load(
      Disk disk, Path file, StateOptions options, Executor helpers, @Nullable IndexFile indexFile,
      @Nullable Path checksumFile, long heapBytesMax)
      throws IOException {
    Backend backend = Backend.open(disk, file, options.bolt(), options.failpoints(), checksumFile);
    try {
      Schema schema = Schema.load(backend);
      checkSupported(backend, schema);
      AuthStore auth = AuthStore.load(backend);
      Alarms alarms = Alarms.load(backend);
      Membership membership = Membership.load(backend);
      long keyBytesMax = heapBytesMax - auth.heapBytes();
      long leaseBytes = Leases.count(backend) * Leases.LEASE_BYTES;
      if (leaseBytes > keyBytesMax) {
        throw new TooManyKeysException(heapBytesMax, auth.heapBytes() + leaseBytes);
      }
      Leases leases = Leases.load(backend, options.leaseTtlMinSeconds());
      KvStore keys = KvStore.open(backend, leases, options.changesHeldMax(), helpers, indexFile, keyBytesMax);
      Applier applier = new Applier(backend, keys, leases, alarms, membership, auth, options);
      return new Loaded(backend, keys, leases, alarms, membership, auth, schema, applier);
    } catch (IOException | RuntimeException e) {
      backend.close();
      backend.requireUndamaged(); // a damaged page is the cause of whatever its records seemed to say
      throw e;
    }
  }

  static void checkSupported(Backend backend, Schema schema) throws IOException {
    try {
      schema.checkSupported(backend.batch().term());
    } catch (SchemaException e) {
      throw new UnappliableException(e.getMessage(), e);
    }
  }

  public StateOptions options() {
    return options;
  }

  public Applier applier() {
    return loaded.applier();
  }

  public Backend backend() {
    return loaded.backend();
  }

  public KvStore keys() {
    return loaded.keys();
  }

  /// The newest published view, held for the caller, who closes it. Any thread.
  public KvView view() {
    while (true) {
      KvStore current = loaded.keys();
      try {
        return current.view();
      } catch (EtcdException closed) {
        if (loaded.keys() == current) {
          throw closed; // not replaced meanwhile: the member has stopped
        }
      }
    }
  }

  public Leases leases() {
    return loaded.leases();
  }

  /// The heap that the keys, the leases, the users and the roles take.
  public long keyBytes() {
    return keys().heapBytes() + leases().heapBytes() + auth().heapBytes();
  }

  public Alarms alarms() {
    return loaded.alarms();
  }

  public Membership membership() {
    return loaded.membership();
  }

  public AuthStore auth() {
    return loaded.auth();
  }

  public Schema schema() {
    return loaded.schema();
  }

  /// Raft's configuration as last recorded in the db; null when none was.
  public @Nullable StoredConfState confState() throws IOException {
    byte[] json = backend().get(BucketName.META, MetaKey.CONF_STATE);
    return json == null ? null : StoredConfState.ofJson(Bytes.wrap(json).toUtf8());
  }

  /// Moves the db's schema to the version the cluster has; see [Schema#migrate].
  public List<Version> migrateSchema(Version target, @Nullable Version logMinimum) throws SchemaException {
    return schema().migrate(backend().batch(), target, logMinimum);
  }

  /// A fresh [LeaseExpiry] that knows the leases there are.
  public LeaseExpiry leaseExpiry(long retryNanos, long checkpointIntervalNanos, long nowNanos) {
    LeaseExpiry expiry = new LeaseExpiry(retryNanos, checkpointIntervalNanos);
    for (Lease lease : leases().all()) {
      expiry.granted(lease.id(), lease.ttlSeconds(), lease.remainingTtlSeconds(), nowNanos);
    }
    return expiry;
  }

  /// Structural self-check of everything in memory, for tests and the simulator.
  public void checkInvariants() {
    keys().checkInvariants();
    leases().checkInvariants();
  }

  /// Lets the db go. What was not committed is lost: the log has it.
  @Override
  public void close() throws IOException {
    loaded.close();
  }
}
