package dev.kvorum.state.lease;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.UnappliableException;
import dev.kvorum.state.backend.WriteBatch;
import dev.kvorum.state.keys.KeySpans;
import dev.kvorum.state.keys.KvTxn;
import dev.kvorum.state.keys.LeaseBinding;
import dev.kvorum.state.keys.LeaseKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/// Which leases exist, with which TTL, and which keys hang on them: the part of leasing that all members agree on.
///
/// The `lease` bucket keeps ids and TTLs. Which keys hang on a lease is written nowhere but in the keys themselves, and
/// gathered from them when the store is opened. When a lease ends is [LeaseExpiry]'s alone.
///
/// The key index names leases by their slots: small numbers, given again when a lease is gone. They are this member's
/// own and decide nothing that others see.
///
/// Owned by the apply loop. Source: `apply-semantics.md` §6, `backend-schema.md` §4.
public final class Leases implements LeaseBinding, PermissionCheck.Attached {
  /// 285 years, in seconds.
  public static final long TTL_MAX_SECONDS = 9_000_000_000L;

  /// About what a lease takes without its keys, and as much again until its end is known.
  public static final long LEASE_BYTES = 200;

  private static final int ROUGH_KEYS = 16;

  private final long ttlMinSeconds;
  private LongTable<Lease> leases = new LongTable<>();
  private LeasesBySlot bySlot = new LeasesBySlot();
  private final LeaseKeys keys = new LeaseKeys();
  private final BitSet slots = new BitSet();
  /// None below is free.
  private int firstFreeSlot = 1;

  private long idsHash;

  // For other threads.
  private final Map<Long, Long> roughKeyCounts = new ConcurrentHashMap<>();
  private volatile int count;

  private Leases(long ttlMinSeconds) {
    this.ttlMinSeconds = ttlMinSeconds;
    slots.set(0); // is nobody's
  }

  private int freeSlot() {
    int slot = slots.nextClearBit(firstFreeSlot);
    slots.set(slot);
    firstFreeSlot = slot + 1;
    return slot;
  }

  /// @param ttlMinSeconds what shorter TTLs are raised to. It follows from the election timeout, must be the same on
  ///     all
  ///     members, and applies to stored leases too
  public static Leases load(Backend backend, long ttlMinSeconds) throws IOException {
    Leases leases = new Leases(ttlMinSeconds);
    backend.forEach(BucketName.LEASE, (ignored, record) -> leases.restore(record));
    return leases;
  }

  /// Lets go of the memory, as [dev.kvorum.state.keys.KvStore#close] does.
  public void close() {
    leases = new LongTable<>();
    bySlot = new LeasesBySlot();
    keys.clear();
  }

  public @Nullable Lease get(long id) {
    return leases.get(id);
  }

  public boolean contains(long id) {
    return leases.get(id) != null;
  }

  /// Copies no lease and no key.
  public LeasesView view() {
    return new LeasesView(bySlot.snapshot(), keys.view());
  }

  /// All leases, by id.
  public List<Lease> all() {
    List<Lease> all = new ArrayList<>(leases.size());
    leases.forEach(all::add);
    all.sort((left, right) -> Long.compare(left.id(), right.id()));
    return all;
  }

  /// What a grant would be refused for; null when nothing.
  public @Nullable EtcdError checkGrant(long id, long ttlSeconds) {
    if (id == 0) {
      return EtcdError.LEASE_NOT_FOUND;
    }
    if (ttlSeconds > TTL_MAX_SECONDS) {
      return EtcdError.LEASE_TTL_TOO_LARGE;
    }
    return leases.get(id) == null ? null : EtcdError.LEASE_EXIST;
  }

  /// Makes a lease that [#checkGrant] has nothing against. A TTL below the minimum, even a negative one, is raised.
  public Lease grant(WriteBatch batch, long id, long ttlSeconds) {
    Invariant.check(checkGrant(id, ttlSeconds) == null, "a lease is granted that must be refused");
    Lease lease = new Lease(id, freeSlot(), Math.max(ttlSeconds, ttlMinSeconds), 0);
    add(lease);
    persist(batch, lease);
    return lease;
  }

  private void add(Lease lease) {
    leases.add(lease.id(), lease);
    bySlot.set(lease.slot(), lease);
    idsHash += hash(lease.id());
    count = leases.size();
  }

  /// Equal for equal sets of IDs, on members of all versions.
  public long idsHash() {
    return idsHash;
  }

  private static long hash(long id) {
    long product = id * 0x9E3779B97F4A7C15L;
    return (product ^ (product >>> 31)) * 0xBF58476D1CE4E5B9L;
  }

  /// Removes a lease on which no key hangs any more.
  public void remove(WriteBatch batch, long id) {
    Lease lease = leases.remove(id);
    if (lease == null) {
      throw Invariant.unreachable("an unknown lease is removed");
    }
    Invariant.check(keys.count(lease.slot()) == 0, "a lease is removed before its keys");
    slots.clear(lease.slot());
    bySlot.set(lease.slot(), null);
    idsHash -= hash(id);
    roughKeyCounts.remove(id);
    count = leases.size();
    firstFreeSlot = Math.min(firstFreeSlot, lease.slot());
    batch.delete(BucketName.LEASE, key(id));
  }

  /// Deletes the keys that hang on `lease`, in order.
  public void deleteKeys(Lease lease, KvTxn txn) {
    txn.deleteAll(keys, lease.slot());
  }

  /// The keys that hang on `lease`, in order.
  public void forEachKey(Lease lease, LeaseKeys.Visitor visitor) {
    keys.forEach(lease.slot(), visitor);
  }

  @Override
  public boolean allIn(long lease, KeySpans spans) {
    Lease there = get(lease);
    return there == null || keys.allIn(there.slot(), spans);
  }

  /// How many keys hang on `lease`.
  public long keyCount(Lease lease) {
    return keys.count(lease.slot());
  }

  /// How many keys hang on a lease, give or take [#ROUGH_KEYS]; 0 if there is no such lease. Any thread.
  public long roughKeyCount(long id) {
    return roughKeyCounts.getOrDefault(id, 0L);
  }

  /// Any thread.
  public int count() {
    return count;
  }

  /// The length of all keys that hang on `lease`.
  public long keyBytes(Lease lease) {
    return keys.keyBytes(lease.slot());
  }

  /// What leases, and what is known of their keys, take on the heap.
  @Override
  public long heapBytes() {
    return leases.size() * LEASE_BYTES + keys.heapBytes();
  }

  /// Notes what is left of a lease, for the next leader. An unknown lease is passed over.
  ///
  /// @param persist whether the db keeps it, which depends on the cluster version
  /// @return false when the lease is unknown
  public boolean checkpoint(WriteBatch batch, long id, long remainingTtlSeconds, boolean persist) {
    Lease lease = leases.get(id);
    if (lease == null) {
      return false;
    }
    lease.remainingTtlSeconds(remainingTtlSeconds);
    if (persist) {
      persist(batch, lease);
    }
    return true;
  }

  @Override
  public int slotOf(long id) {
    Lease lease = id == 0 ? null : leases.get(id);
    return lease == null ? 0 : lease.slot();
  }

  @Override
  public IntToLongFunction idsBySlot() {
    long[] ids = new long[slots.length()];
    leases.forEach(lease -> ids[lease.slot()] = lease.id());
    return slot -> ids[slot];
  }

  @Override
  public void attach(int slot, byte[] key) {
    Invariant.check(slots.get(slot), "a key is attached to a lease that does not exist");
    keys.add(slot, key);
    countKeys(slot, 1);
  }

  @Override
  public void detach(int slot, byte[] key) {
    keys.remove(slot, key);
    countKeys(slot, -1);
  }

  private void countKeys(int slot, int change) {
    Lease lease = Objects.requireNonNull(bySlot.get(slot));
    long count = lease.countKeys(change);
    if (count > 0 && count % ROUGH_KEYS == 0) {
      roughKeyCounts.put(lease.id(), count);
    }
  }

  /// Structural self-check, for tests and the simulator.
  public void checkInvariants() {
    keys.checkInvariants();
    long[] attached = new long[1];
    BitSet used = new BitSet();
    used.set(0);
    leases.forEach(lease -> {
      attached[0] += keys.count(lease.slot());
      Invariant.check(!used.get(lease.slot()), "two leases have one slot");
      used.set(lease.slot());
      Invariant.check(lease.equals(bySlot.get(lease.slot())), "a lease is not in its slot");
    });
    Invariant.check(used.equals(slots), "a slot is taken and nobody's");
    Invariant.check(attached[0] == keys.size(), "a key hangs on a lease that does not exist");
  }

  private void persist(WriteBatch batch, Lease lease) {
    ProtoWriter out = new ProtoWriter(40);
    out.number(1, lease.id());
    out.number(2, lease.ttlSeconds());
    out.number(3, lease.remainingTtlSeconds());
    batch.put(BucketName.LEASE, key(lease.id()), Bytes.wrap(out.toByteArray()));
  }

  private void restore(Bytes record) throws UnappliableException {
    var stored = decode(record);
    long id = stored.getID();
    if (leases.get(id) == null) {
      add(new Lease(id, freeSlot(), Math.max(stored.getTTL(), ttlMinSeconds), stored.getRemainingTTL()));
    }
  }

  /// Counts the stored leases without keeping them, and checks that a member could load each.
  public static long count(Backend backend) throws IOException {
    AtomicLong count = new AtomicLong();
    backend.forEach(
        BucketName.LEASE,
        (id, record) -> {
          decode(record);
          count.incrementAndGet();
        });
    return count.get();
  }

  private static dev.kvorum.api.leasepb.Lease decode(Bytes record) throws UnappliableException {
    try {
      return dev.kvorum.api.leasepb.Lease.parseFrom(record.array());
    } catch (InvalidProtocolBufferException e) {
      throw new UnappliableException("the lease bucket holds what is no lease: " + record, e);
    }
  }

  private static Bytes key(long id) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(id).array());
  }
}
