package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import org.jspecify.annotations.Nullable;

/// The state of a history after a round of shipping.
///
/// @param snapshot the newest, or null
/// @param isRestorable whether the log leads from that snapshot to `tail` without a gap
/// @param oldestKept the snapshot before which objects have expired, or null if none has
record Shipment(
    History history, ObjectName tail, @Nullable ObjectName snapshot, boolean isRestorable,
    @Nullable ObjectName oldestKept) {}
