package dev.kvorum.healing.compare;

import dev.kvorum.api.healingpb.RecordId;
import dev.kvorum.state.keys.Revision;

/// @param to excluded; the range is empty unless `to` is above `from`
record RevisionRange(Revision from, Revision to) {
  /// Both main revisions are included.
  static RevisionRange of(long first, long last) {
    return new RevisionRange(new Revision(first, 0), new Revision(last + 1, 0));
  }

  static Revision decode(RecordId id) {
    return new Revision(id.getMain(), id.getSub());
  }

  static RecordId encode(Revision revision) {
    return RecordId.newBuilder().setMain(revision.main()).setSub(revision.sub()).build();
  }

  boolean isEmpty() {
    return from.compareTo(to) >= 0;
  }

  RevisionRange startingAt(Revision start) {
    return new RevisionRange(start, to);
  }

  RevisionRange endingAt(Revision end) {
    return new RevisionRange(from, end);
  }
}
