package dev.kvorum.backup.start;

import dev.kvorum.api.backuppb.Lineage;
import dev.kvorum.api.backuppb.Owner;
import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.WrongKeyException;
import dev.kvorum.backup.restore.HistoryEnd;
import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.backup.start.StoredHistory.Relation;
import dev.kvorum.env.Clock;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Reads the ends of all histories, and measures how long each has not changed. It uses only this member's monotonic
/// clock, because the times in the store come from other clocks.
final class StoreWatch {
  /// A history is silent when so many segments of an idle cluster are overdue.
  private static final int MISSED_SEGMENTS = 3;

  private final BackupTarget target;
  private final MemberConfig config;
  private final Clock clock;
  /// By [HistoryEnd#id].
  private Map<Long, Long> firstSeenNanos = Collections.emptyMap();

  StoreWatch(BackupTarget target, MemberConfig config, Clock clock) {
    this.target = target;
    this.config = config;
    this.clock = clock;
  }

  /// A failure begins the silence anew, because a running cluster may not have reached the store either.
  Map<StoredHistory, History> read() throws IOException {
    Map<Long, Long> before = firstSeenNanos;
    firstSeenNanos = Collections.emptyMap();
    target.store().requirePresent();
    long begunNanos = clock.nanos();
    Map<Long, Long> seen = new HashMap<>();
    Map<StoredHistory, History> histories = new LinkedHashMap<>();
    for (History history : History.all(target.store(), target.keys())) {
      history.requireKnownFormat();
      HistoryEnd end = HistoryEnd.read(history);
      if (end != null) {
        long sinceNanos = before.getOrDefault(end.id(), clock.nanos());
        seen.put(end.id(), sinceNanos);
        histories.put(describe(end, begunNanos - sinceNanos), history);
      }
    }
    firstSeenNanos = seen;
    return histories;
  }

  private StoredHistory describe(HistoryEnd end, long unchangedNanos) throws IOException {
    if (end.tail() == null) {
      return unknown(end, "its log is missing");
    }
    SegmentHeader header;
    try {
      header = end.history().readHeader(end.tail());
    } catch (WrongKeyException | DamagedObjectException e) {
      return unknown(end, String.valueOf(e.getMessage()));
    }
    if (!header.hasOwner()) {
      return unknown(end, "an earlier release has written it, and has not recorded its cluster");
    }
    Owner owner = header.getOwner();
    Relation relation = relationOf(owner);
    boolean hasOwnToken = owner.getTokenHash() == config.cluster().tokenHash();
    String writer = hasOwnToken ? String.join(",", owner.getPeerUrlsList()) : "a cluster with another token";
    Lineage lineage = header.getLineage();
    return new StoredHistory(
        end.history().name(), end.id(), end.revision(), end.hasSnapshot(), relation,
        lineage.getBeganEmpty() ? List.of() : lineage.getEarlierEndsList(),
        unchangedNanos >= MISSED_SEGMENTS * TimeUnit.MILLISECONDS.toNanos(header.getIdleMillis()),
        relation == Relation.OWN ? "" : "written by " + writer);
  }

  private Relation relationOf(Owner owner) {
    List<String> listed = config.cluster().initial().values().stream().flatMap(List::stream).toList();
    if (owner.getTokenHash() != config.cluster().tokenHash() || Collections.disjoint(listed, owner.getPeerUrlsList())) {
      return Relation.FOREIGN;
    }
    return listed.containsAll(owner.getPeerUrlsList()) ? Relation.OWN : Relation.LARGER;
  }

  private static StoredHistory unknown(HistoryEnd end, String why) {
    return new StoredHistory(
        end.history().name(), end.id(), end.revision(), end.hasSnapshot(), Relation.UNKNOWN, List.of(), false, why);
  }
}
