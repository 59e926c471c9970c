package dev.kvorum.node.call;

import dev.kvorum.member.access.Admission;
import dev.kvorum.member.request.RequestMemory;
import java.util.function.BooleanSupplier;

/// What the calls of one member share.
///
/// @param hasLeader whether the member knows a leader, or expects one from the current election
/// @param requestBytesMax the size of the largest request message
/// @param stallNanos how long a large response waits for a client that does not read
record CallServices(
    BooleanSupplier hasLeader,
    BooleanSupplier isPlainLearner,
    Admission admission,
    RpcMetrics metrics,
    CallTracer tracer,
    OpenStreams streams,
    RunningCalls running,
    RequestStats stats,
    RequestMemory requests,
    int requestBytesMax,
    long stallNanos) {}
