package dev.kvorum.node;

import dev.kvorum.env.World;
import dev.kvorum.inspect.diagnosis.CertificateSource;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallTracer;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/// What the program around a [Node] provides.
///
/// Nodes may share the world's loops, `memory` and `hashing`, and a node does not end them. A node ends `links` and
/// `tracer`.
///
/// @param memory what requests in flight may take
/// @param hashing the threads that hash passwords
/// @param metrics a new instance for each node; `links` counts in it, too
/// @param onHalt called once, on a loop of the member, with the step that failed, if the member cannot continue
public record NodeEnvironment(
    World world,
    MemoryBudget memory,
    Executor hashing,
    EtcdMetrics metrics,
    PeerLinks links,
    CallTracer tracer,
    BiConsumer<String, Throwable> onHalt,
    CertificateSource certificates) {

  /// For a node without TLS.
  public NodeEnvironment(
      World world, MemoryBudget memory, Executor hashing, EtcdMetrics metrics, PeerLinks links, CallTracer tracer,
      BiConsumer<String, Throwable> onHalt) {
    this(world, memory, hashing, metrics, links, tracer, onHalt, CertificateSource.NONE);
  }
}
