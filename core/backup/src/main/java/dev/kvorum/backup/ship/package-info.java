/// Sends snapshots and the committed log to a store (ADR 20): start at
/// [dev.kvorum.backup.ship.ContinuousBackup].
@NullMarked
package dev.kvorum.backup.ship;

import org.jspecify.annotations.NullMarked;
