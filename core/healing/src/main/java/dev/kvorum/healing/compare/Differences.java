package dev.kvorum.healing.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.kvorum.api.healingpb.RecordHash;
import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.api.healingpb.StateHash;
import dev.kvorum.env.GoQuote;
import dev.kvorum.member.apply.AppliedPosition;
import dev.kvorum.state.keys.Revision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Says in which keys and revisions this member ("here") differs from another member ("there").
final class Differences {
  private static final int LISTED_MAX = 10;

  private Differences() {}

  static String describe(SliceResult result, long member) {
    SliceAnswer other = result.answerOf(member);
    List<String> texts = new ArrayList<>();
    AppliedPosition own = result.contradictedBy(other);
    if (own != null) {
      texts.add(own + " here but " + SliceResult.positionOf(other) + " there");
    }
    if (result.hasOtherRecords(other)) {
      addRecords(byRevision(result.own()), byRevision(other), texts);
    }
    if (SliceResult.hasOtherState(result.own(), other)) {
      addState(result.own().getState(), other.getState(), texts);
    }
    return String.join(", ", texts);
  }

  /// The first revision of which both members have a record, but with other content. `Long.MAX_VALUE` if none.
  static long firstChanged(SliceAnswer one, SliceAnswer other) {
    Map<Revision, RecordHash> there = byRevision(other);
    return byRevision(one).entrySet().stream()
        .filter(here -> !there.getOrDefault(here.getKey(), here.getValue()).equals(here.getValue()))
        .mapToLong(here -> here.getKey().main())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private static void addState(StateHash here, StateHash there, List<String> texts) {
    if (here.getUsers() != there.getUsers()) {
      texts.add("the users differ");
    }
    if (here.getRoles() != there.getRoles()) {
      texts.add("the roles differ");
    }
    if (here.getLeaseIds() != there.getLeaseIds()) {
      texts.add("the lease IDs differ");
    }
  }

  private static void addRecords(Map<Revision, RecordHash> here, Map<Revision, RecordHash> there, List<String> texts) {
    Set<Revision> revisions = new TreeSet<>(here.keySet());
    revisions.addAll(there.keySet());
    revisions.removeIf(revision -> Objects.equals(here.get(revision), there.get(revision)));
    revisions.stream().limit(LISTED_MAX).forEach(at -> texts.add(difference(here.get(at), there.get(at))));
    if (revisions.size() > LISTED_MAX) {
      texts.add("and at least " + (revisions.size() - LISTED_MAX) + " more");
    }
  }

  static String difference(@Nullable RecordHash here, @Nullable RecordHash there) {
    if (here == null) {
      return name(Objects.requireNonNull(there)) + " is missing here";
    }
    if (there == null) {
      return name(here) + " is missing there";
    }
    if (here.getKey().equals(there.getKey())) {
      return name(here) + " has different content";
    }
    return "revision " + here.getId().getMain() + " has " + keyBeside(here, there) + " here but "
        + keyBeside(there, here) + " there";
  }

  /// A damaged length can extend a key into its value, so only one byte of such an extension is shown.
  private static String keyBeside(RecordHash record, RecordHash other) {
    boolean isExtension = !other.getKey().isEmpty() && record.getKey().startsWith(other.getKey());
    return key(record, isExtension ? other.getKey().size() + 1 : Integer.MAX_VALUE);
  }

  private static String name(RecordHash record) {
    return key(record, Integer.MAX_VALUE) + " at revision " + record.getId().getMain();
  }

  private static String key(RecordHash record, int bytesMax) {
    ByteString key = record.getKey();
    if (key.isEmpty()) {
      return "a record without a readable key";
    }
    boolean isTruncated = record.getIsKeyTruncated() || key.size() > bytesMax;
    return "key " + quote(key.substring(0, Math.min(key.size(), bytesMax))) + (isTruncated ? "..." : "");
  }

  private static String quote(ByteString key) {
    return key.isValidUtf8() ? GoQuote.of(key.toStringUtf8()) : '"' + TextFormat.escapeBytes(key) + '"';
  }

  private static Map<Revision, RecordHash> byRevision(SliceAnswer answer) {
    Map<Revision, RecordHash> records = new HashMap<>();
    answer.getSlice().getRecordsList().forEach(record -> records.put(RevisionRange.decode(record.getId()), record));
    return records;
  }
}
