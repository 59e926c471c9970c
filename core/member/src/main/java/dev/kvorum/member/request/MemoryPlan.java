package dev.kvorum.member.request;

/// The division of a process's memory. Every limit that depends on the memory comes from here (ADR 8). All sizes are in
/// bytes.
///
/// The heap first holds the parts of a fixed size, the keys and the open connections. The rest is the *working memory*,
/// which the other parts divide by percentages. Keys may take a third of the heap, and connections half of what the
/// keys leave. What they do not need yet belongs to the working memory, so [MemoryBudget] makes a new plan as their
/// number changes.
///
/// Example, in MiB, for a heap of 256 with a backup:
///
/// ```text
///              fixed parts   keys   working memory   of that for requests
/// few keys          59          5        192                 61
/// most keys         59         85        112                 35
/// ```
public final class MemoryPlan {
  private static final long KIB = 1 << 10;
  private static final long MIB = 1 << 20;

  /// The part for keys changes in this many steps.
  private static final int KEY_STEPS = 16;

  /// However little memory there is, one busy connection on each of two event loops must fit.
  private static final long CONNECTION_BUFFER_BYTES_MIN = 512 * KIB;

  /// The part for connections changes in steps of this size.
  private static final long CONNECTION_STEP_BYTES = 128 * KIB;

  /// What a TLS handshake takes while it is in progress.
  public static final long HANDSHAKE_BYTES = 20 * KIB;

  private static final int HANDSHAKES_MAX = 1_000;

  /// Direct memory for the buffers of the WAL and of bolt, and for blocks of zeros.
  private static final long STORAGE_DIRECT_BYTES = 7 * MIB;

  /// The leader of five members and a learner can commit while three followers are behind.
  private static final int SLOW_FOLLOWERS = 3;

  /// The parts of the heap. Their sum is at most the heap.
  public enum Part {
    /// Classes, metrics, threads and the buffers of files.
    RUNTIME,
    /// Free space, without which the garbage collector cannot work.
    COLLECTOR,
    /// The pool of buffers for TLS records.
    TLS,
    /// Lines of the log and of the audit log that wait for their output.
    LOG_LINES,
    /// The one inspection that runs at a time, and the samples of requests.
    INSPECTION,
    /// The part of a snapshot that is being uploaded, and the client of the store.
    BACKUP_UPLOAD,
    /// The key index and the leases.
    KEYS,
    /// Open connections of clients, and TLS handshakes.
    CONNECTIONS,
    /// The limit of the [MemoryBudget]: calls, requests and responses of clients.
    REQUESTS,
    /// What watch events and new connections may take beyond a full budget.
    OVERDRAFT,
    /// Input of clients that is not parsed yet, and output that their sockets have not taken.
    CONNECTION_BUFFERS,
    /// Entries that are not applied yet, and values that bolt has not committed yet.
    WRITES,
    /// Applied entries for followers that are behind.
    APPLIED_LOG,
    /// Messages on their way to other members and from them.
    PEERS,
    /// Applied entries that the backup store does not have yet.
    BACKUP_BUFFER
  }

  /// What stays the same in all plans of a process.
  ///
  /// @param ownsJvm whether the fixed parts belong to the plan. In a library, they are the application's
  private record Bounds(long heapBytes, long directBytes, boolean ownsJvm, long keyBytesMin, long keyBytesMax) {}

  private final Bounds bounds;
  private final long keyBytes;
  private final long connectionBytes;
  private final boolean hasBackup;
  /// What the fixed parts and the keys leave.
  private final long freeBytes;
  private final long workingBytes;

  private MemoryPlan(Bounds bounds, long keyBytes, long connectionBytes, boolean hasBackup) {
    this.bounds = bounds;
    this.keyBytes = keyBytes;
    this.connectionBytes = connectionBytes;
    this.hasBackup = hasBackup;
    long fixed = 0;
    for (Part part : Part.values()) {
      fixed += fixedBytes(part);
    }
    // A heap below the supported minimum, or more keys than it should hold, must not stop the member.
    this.freeBytes = Math.max(heapBytes() - fixed - keyBytes, keyBytesMax() / 4);
    this.workingBytes = Math.max(freeBytes - connectionBytes, freeBytes / 4);
  }

  /// The plan of a JVM that runs nothing but Kvorum.
  public static MemoryPlan ofProcess(long heapBytes, long directBytes) {
    return new MemoryPlan(new Bounds(heapBytes, directBytes, true, 0, heapBytes / 3), 0, 0, false).withKeys(0);
  }

  /// The plan of a member that may take `heapBytes` of an application's heap, and uses no pool of direct memory.
  public static MemoryPlan ofEmbedded(long heapBytes) {
    return new MemoryPlan(new Bounds(heapBytes, Long.MAX_VALUE, false, 0, heapBytes / 3), 0, 0, false).withKeys(0);
  }

  /// A plan that always has `bytes` for requests, as much for keys, and the other parts in proportion.
  static MemoryPlan ofRequests(long bytes) {
    long working = Math.ceilDiv(bytes * 100, percent(Part.REQUESTS, false));
    long heapBytes = working + bytes + CONNECTION_BUFFER_BYTES_MIN;
    return new MemoryPlan(new Bounds(heapBytes, Long.MAX_VALUE, false, bytes, bytes), bytes, 0, false);
  }

  /// The plan for keys and leases that take `usedBytes`, with room for some more. It is this plan if nothing changes.
  public MemoryPlan withKeys(long usedBytes) {
    long step = Math.max(1, keyBytesMax() / KEY_STEPS);
    long wanted = (usedBytes / step + 1) * step;
    long bytes = usedBytes > keyBytesMax() ? wanted : Math.clamp(wanted, bounds.keyBytesMin(), keyBytesMax());
    return bytes == keyBytes || bounds.keyBytesMin() == keyBytesMax()
        ? this
        : new MemoryPlan(bounds, bytes, connectionBytes, hasBackup);
  }

  /// The plan for connections that take `usedBytes`. It is this plan if nothing changes.
  public MemoryPlan withConnections(long usedBytes) {
    long bytes = usedBytes / CONNECTION_STEP_BYTES * CONNECTION_STEP_BYTES;
    return bytes == connectionBytes ? this : new MemoryPlan(bounds, keyBytes, bytes, hasBackup);
  }

  public MemoryPlan withBackup() {
    return new MemoryPlan(bounds, keyBytes, connectionBytes, true);
  }

  public long bytes(Part part) {
    return switch (part) {
      case KEYS -> keyBytes;
      case CONNECTIONS -> connectionBytes;
      case CONNECTION_BUFFERS -> Math.min(share(part) + fixedBytes(part), clientDirectBytes() / 2);
      case WRITES, PEERS -> Math.min(share(part), 256 * MIB);
      default -> share(part) + fixedBytes(part);
    };
  }

  private long share(Part part) {
    return workingBytes * percent(part, hasBackup) / 100;
  }

  private static int percent(Part part, boolean hasBackup) {
    return switch (part) {
      case REQUESTS -> 32;
      case OVERDRAFT -> 12;
      case CONNECTION_BUFFERS -> 6;
      case WRITES -> 20;
      case APPLIED_LOG -> hasBackup ? 10 : 20;
      case PEERS -> 10;
      case BACKUP_BUFFER -> hasBackup ? 10 : 0;
      case RUNTIME, COLLECTOR, TLS, LOG_LINES, INSPECTION, BACKUP_UPLOAD, KEYS, CONNECTIONS -> 0;
    };
  }

  private long fixedBytes(Part part) {
    if (!bounds.ownsJvm() && part != Part.CONNECTION_BUFFERS) {
      return 0;
    }
    return switch (part) {
      case RUNTIME -> 7 * MIB;
      case COLLECTOR -> heapBytes() / 8;
      case TLS -> 2 * MIB + heapBytes() / 64;
      case LOG_LINES -> 2 * logLineBytesMax(heapBytes());
      case INSPECTION -> 2 * MIB;
      case BACKUP_UPLOAD -> hasBackup ? 7 * MIB : 0;
      case CONNECTION_BUFFERS -> CONNECTION_BUFFER_BYTES_MIN;
      case KEYS, CONNECTIONS, REQUESTS, OVERDRAFT, WRITES, APPLIED_LOG, PEERS, BACKUP_BUFFER -> 0;
    };
  }

  // ---- Direct memory ----

  public long storageDirectBytes() {
    return STORAGE_DIRECT_BYTES;
  }

  /// For each peer, one encoded message and one piece of a snapshot.
  public long peerDirectBytes() {
    return Math.min(directBytes() / 4, 16 * MIB);
  }

  /// The connection buffers take at most half of this, because the pool cannot fill its chunks completely.
  public long clientDirectBytes() {
    return Math.max(directBytes() - storageDirectBytes() - peerDirectBytes(), 2 * MIB);
  }

  // ---- Limits within the parts ----

  /// Above this, new keys and leases are refused.
  public long keyBytesMax() {
    return bounds.keyBytesMax();
  }

  /// The memory limit of a process in which `keyBytes` leave a fifth of [#keyBytesMax] free. The launcher gives half of
  /// 384 MiB or more to the heap.
  public static long memoryMibFor(long keyBytes) {
    long heapBytes = 3 * keyBytes / 4 * 5;
    return Math.max(384, Math.ceilDiv(2 * heapBytes, 128 * MIB) * 128);
  }

  /// A state that needs more cannot be loaded. A member with that much can still compact. A library sets no limit,
  /// because it does not know the application's heap.
  public long loadBytesMax() {
    long neededBytes = bytes(Part.RUNTIME) + bytes(Part.COLLECTOR) + bytes(Part.TLS);
    return bounds.ownsJvm() ? Math.max(heapBytes() - neededBytes, keyBytesMax()) : Long.MAX_VALUE;
  }

  /// About what the process leaves to the page cache: the heap is half of its memory. A library knows no limit.
  public long cacheBytes() {
    return bounds.ownsJvm() ? heapBytes() : Long.MAX_VALUE;
  }

  /// Above this, new connections are closed.
  public long connectionBytesMax() {
    return freeBytes / 2;
  }

  /// The use of the budget above which no connection is accepted. Watch events may need the rest of the overdraft.
  public long acceptBytesMax() {
    return bytes(Part.REQUESTS) + bytes(Part.OVERDRAFT) / 2;
  }

  public int handshakesMax() {
    return Math.clamp(connectionBytesMax() / 2 / HANDSHAKE_BYTES, 1, HANDSHAKES_MAX);
  }

  /// The receive window with which an HTTP/2 stream starts.
  public int streamWindowBytes() {
    return Math.clamp(bytes(Part.REQUESTS) / 256, (int) (64 * KIB), (int) MIB);
  }

  /// The size to which that window grows for large requests.
  public int streamWindowBytesMax() {
    return Math.clamp(bytes(Part.REQUESTS) / 4, streamWindowBytes(), (int) (16 * MIB));
  }

  /// The entries that a leader may have on their way to one follower. At least one full message. A follower
  /// syncs no more than this at once, so a fixed limit would leave slow disks and long links idle.
  public long inflightBytesMax() {
    return Math.max(bytes(Part.PEERS) / SLOW_FOLLOWERS, MIB);
  }

  /// The budget of the peer port, for requests that are still arriving.
  public long peerRequestBytesMax() {
    return Math.max(bytes(Part.PEERS) / 2, 2 * MIB);
  }

  /// The longest message that a peer's stream may bring. It is more than a member of this size takes from a client.
  public long peerMessageBytesMax() {
    return keyBytesMax() / 2;
  }

  /// The lines that may wait for one output. It is needed before there is a plan.
  public static long logLineBytesMax(long heapBytes) {
    return Math.min(heapBytes / 128, 4 * MIB);
  }

  public long heapBytes() {
    return bounds.heapBytes();
  }

  public long directBytes() {
    return bounds.directBytes();
  }
}
