/// Sends snapshots and the committed log to a store (ADR 20): start at
/// [dev.kvorum.member.backup.ship.ContinuousBackup].
@NullMarked
package dev.kvorum.member.backup.ship;

import org.jspecify.annotations.NullMarked;
