package dev.kvorum.server;

import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Loops;
import dev.kvorum.env.Processors;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.env.ThreadPool;
import dev.kvorum.member.access.Passwords;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.failpoint.FailpointServer;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.Handshakes;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// The resources that all servers of a process share.
///
/// @param loops threads for long work, one for each of the usable [Processors]
/// @param connections threads for client connections
/// @param peers threads for peer connections, separate so that client load cannot delay heartbeats
/// @param handshakes of TLS, on all connections
/// @param hashing threads that hash passwords, so that a flood of logins slows only logins
/// @param failpoints set through one HTTP port
/// @param budget the memory for the requests of all members
record SharedResources(
    Disk disk,
    Loops loops,
    EventLoops connections,
    EventLoops peers,
    Handshakes handshakes,
    Executor hashing,
    Failpoints failpoints,
    MemoryBudget budget) {
  /// Peer traffic is a fraction of client traffic.
  private static final int PROCESSORS_PER_PEER_THREAD = 4;

  private static @Nullable SharedResources ofThisProcess;

  /// Made with the first server that starts, and kept for good.
  ///
  /// @throws IOException when the failpoints that this process was started for cannot be served
  static synchronized SharedResources ofThisProcess() throws IOException {
    SharedResources known = ofThisProcess;
    if (known == null) {
      known = create(new MemoryBudget(ProcessMemory.plan()), FailpointServer.ofEnvironment());
      ofThisProcess = known;
    }
    return known;
  }

  static SharedResources create(MemoryBudget budget, Failpoints failpoints) {
    int processors = Processors.usable();
    return new SharedResources(
        Disks.preferLinux(),
        new ThreadLoops(processors),
        new EventLoops(processors),
        new EventLoops("peers", Math.ceilDiv(processors, PROCESSORS_PER_PEER_THREAD)),
        new Handshakes(processors, budget),
        hashing(Passwords.threads(processors)),
        failpoints,
        budget);
  }

  /// The members limit how many passwords they give to this pool.
  private static Executor hashing(int threads) {
    ThreadFactory named = Thread.ofPlatform().daemon().name("passwords-", 0).factory();
    return new ThreadPool(threads, new LinkedBlockingQueue<>(), named);
  }

  /// The environment of one server.
  ServerEnvironment environment() {
    return new ServerEnvironment(
        RealWorld.create(disk, loops, failpoints), budget, hashing, connections, peers, handshakes);
  }
}
