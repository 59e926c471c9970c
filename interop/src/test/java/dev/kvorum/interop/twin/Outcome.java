package dev.kvorum.interop.twin;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All that one twin has shown in one play.
///
/// @param latencies see [Latencies]
/// @param leaseTime see [IdleLease]; null unless the leader was restarted
/// @param pressure null without [Pressure]
record Outcome(
    Map<Activity, Observation> observations,
    Map<Activity, Latencies> latencies,
    @Nullable Duration leaseTime,
    @Nullable PressureOutcome pressure) {}
