package dev.kvorum.node;

import dev.kvorum.env.World;
import dev.kvorum.inspect.diagnosis.SecurityFiles;
import dev.kvorum.member.access.OutsideIdentities;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallTracer;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// What the program around a [Node] provides.
///
/// Nodes may share the world's loops, `memory` and `hashing`, and a node does not end them. A node ends `links` and
/// `tracer`.
///
/// @param memory what requests in flight may take
/// @param hashing the threads that hash passwords
/// @param metrics a new instance for each node; `links` counts in it, too
/// @param onHalt called once, on a loop of the member, with the step that failed, if the member cannot continue
/// @param identities null without `--auth-identity-file`
public record NodeEnvironment(
    World world,
    MemoryBudget memory,
    Executor hashing,
    EtcdMetrics metrics,
    PeerLinks links,
    CallTracer tracer,
    BiConsumer<String, Throwable> onHalt,
    SecurityFiles files,
    @Nullable OutsideIdentities identities) {

  /// For a node without TLS.
  public NodeEnvironment(
      World world, MemoryBudget memory, Executor hashing, EtcdMetrics metrics, PeerLinks links, CallTracer tracer,
      BiConsumer<String, Throwable> onHalt) {
    this(world, memory, hashing, metrics, links, tracer, onHalt, SecurityFiles.NONE, null);
  }
}
