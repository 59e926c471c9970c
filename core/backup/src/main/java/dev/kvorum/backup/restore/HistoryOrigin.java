package dev.kvorum.backup.restore;

import dev.kvorum.api.backuppb.Owner;
import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.WrongKeyException;
import java.io.IOException;
import java.util.Collections;
import java.util.Objects;

/// What the last segment of a history says about its cluster, and about the histories before it.
///
/// @param header the default instance if the segment is missing or cannot be decoded
public record HistoryOrigin(HistoryEnd end, SegmentHeader header) {

  public static HistoryOrigin read(HistoryEnd end) throws IOException {
    ObjectName tail = end.tail();
    try {
      return new HistoryOrigin(end, tail == null ? SegmentHeader.getDefaultInstance() : end.history().readHeader(tail));
    } catch (WrongKeyException | DamagedObjectException e) {
      return new HistoryOrigin(end, SegmentHeader.getDefaultInstance());
    }
  }

  /// Whether `other` existed when this history began.
  public boolean isAfter(History other) {
    return header.getLineage().getEarlierEndsList().stream().anyMatch(id -> HistoryEnd.isEndOf(id, other));
  }

  /// By the clock of the writer.
  public long writtenAtMillis() {
    return Objects.requireNonNullElse(end.tail(), end.last()).end().timeMillis();
  }

  /// Whether this history has begun with data after `other`, and on the machines of its `owner`.
  public boolean hasTakenPlaceOf(History other, Owner owner) {
    return !header.getLineage().getBeganEmpty() && isAfter(other) && hasMembersOf(owner);
  }

  private boolean hasMembersOf(Owner other) {
    Owner owner = header.getOwner();
    return owner.getTokenHash() == other.getTokenHash()
        && !Collections.disjoint(owner.getPeerUrlsList(), other.getPeerUrlsList());
  }

  /// Whether the cluster of this history has taken the place of the cluster of `other`. An empty cluster replaces none.
  /// If `other` has grown since this history began, this is a clone, unless it has the same members and outlives it.
  public boolean descendsFrom(HistoryOrigin other) {
    return !header.getLineage().getBeganEmpty()
        && isAfter(other.end.history())
        && (header.getLineage().getEarlierEndsList().contains(other.end.id())
            || (hasMembersOf(other.header.getOwner()) && writtenAtMillis() > other.writtenAtMillis()));
  }
}
