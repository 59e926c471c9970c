package dev.kvorum.state.keys;

import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.Dividers;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Parts;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.MetaKey;
import dev.kvorum.state.backend.RevisionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rebuilds a store's key index: from the [IndexFile] as far as that goes, and from the records of the db after that.
///
/// The db is cut into runs of revisions, by its own pages, and helpers read the runs in parallel. Each run makes an
/// index of its own. These are then merged in order of keys, a key's revisions in order of runs, with the index file
/// first. The result depends only on the db: not on who read what, and not on whether an index file was used. The one
/// exception is an interrupted compaction: a stamped file still has the revisions that it had deleted from the db.
///
/// The runs can each hold the same keys, so each has a small part of the memory. A run that has filled its part waits
/// for the merge of those before it, and then goes on alone, into the merged index.
///
/// Source: backend-schema §3.1.
final class Restore {
  /// More runs could be read by more workers, but merging them, which one does alone, takes longer with each.
  private static final int RUNS_MAX = 4;

  /// The runs together take at most an eighth of the memory.
  private static final int RUN_PARTS = 8 * RUNS_MAX;

  private final Backend backend;
  private final LeaseBinding leases;
  private final Executor helpers;
  private final long bytesMax;
  private final List<byte[]> dividers;
  private final long finished;
  private final long scheduled;

  /// @param lastRevision 0 when the db has no revision
  /// @param finishedCompactRevision -1 when nothing was ever compacted
  /// @param scheduledCompactRevision -1 when none was; above the finished one when a compaction was interrupted
  record Result(
      KeyIndex index,
      long lastRevision,
      long finishedCompactRevision,
      long scheduledCompactRevision,
      IndexOrigin origin) {}

  private Restore(Backend backend, LeaseBinding leases, Executor helpers, long bytesMax) throws IOException {
    this.bytesMax = bytesMax;
    this.backend = backend;
    this.leases = leases;
    this.helpers = helpers;
    this.dividers = Dividers.of(backend.read().keys(), RUNS_MAX);
    this.finished = compactRevision(backend, MetaKey.FINISHED_COMPACT_REV);
    this.scheduled = compactRevision(backend, MetaKey.SCHEDULED_COMPACT_REV);
  }

  /// @param helpers who may take part in reading the db
  /// @param indexFile null to read only the db
  /// @throws TooManyKeysException if the index needs more than `bytesMax`
  static Result from(
      Backend backend, LeaseBinding leases, Executor helpers, @Nullable IndexFile indexFile, long bytesMax)
      throws IOException {
    Restore restore = new Restore(backend, leases, helpers, bytesMax);
    if (indexFile == null || !indexFile.disk().exists(indexFile.path())) {
      return restore.scan(IndexOrigin.Kind.NO_FILE, "");
    }
    try (DiskFile file = indexFile.disk().open(indexFile.path(), Disk.OpenMode.READ)) {
      IndexFile.Header header = IndexFile.Header.read(file);
      return restore.load(file, header, indexFile.isStamped(file, header, backend));
    } catch (IOException e) {
      // If the db is what is damaged or too large, the scan fails too.
      return restore.scan(IndexOrigin.Kind.REJECTED_FILE, String.valueOf(e.getMessage()));
    }
  }

  private Result scan(IndexOrigin.Kind kind, String rejection) throws IOException {
    List<RevisionRun> runs = runs(new byte[0], null);
    List<KeyIndex> parts = Stream.generate(KeyIndex::new).limit(runs.size()).toList();
    Parts.run(
        helpers, runs.size() - 1, runs.size(), i -> runs.get(i).readInto(parts.get(i), bytesMax / RUN_PARTS));
    try {
      KeyIndex index = merge(null, runs, parts, new IndexLimit(bytesMax));
      requireAdjacent(runs);
      return new Result(index, last(runs), finished, scheduled, new IndexOrigin(kind, null, records(runs), rejection));
    } catch (TooManyKeysException e) {
      double allOverRead = (double) countRecords() / Math.max(1, records(runs));
      throw new TooManyKeysException(bytesMax, (long) (e.neededBytes() * allOverRead));
    }
  }

  private long countRecords() throws CorruptionException {
    Cursor cursor = backend.read().keys().cursor();
    long count = 0;
    for (boolean more = cursor.first(); more; more = cursor.next()) {
      count++;
    }
    return count;
  }

  private Result load(DiskFile file, IndexFile.Header header, boolean hasStamp) throws IOException {
    boolean isCompacted = finished != header.compactRevision() || scheduled > finished;
    boolean isStamped = hasStamp && determinesRecords(header);
    byte[] firstUnsaved = RevisionKey.encode(header.revision() + 1, 0);
    List<RevisionRun> saved = isStamped ? List.of() : runs(new byte[0], firstUnsaved);
    List<RecordDigest> digests = Stream.generate(RecordDigest::new).limit(saved.size()).toList();
    List<RevisionRun> unsaved = runs(firstUnsaved, null);
    List<KeyIndex> parts = Stream.generate(KeyIndex::new).limit(unsaved.size()).toList();
    int count = unsaved.size() + saved.size();
    Parts.run(
        helpers,
        count - 1,
        count,
        i -> {
          if (i < unsaved.size()) { // first, because an index takes longer than a digest
            unsaved.get(i).readInto(parts.get(i), bytesMax / RUN_PARTS);
          } else {
            saved.get(i - unsaved.size()).readInto(digests.get(i - unsaved.size()), bytesMax / 2 / saved.size());
          }
        });
    if (!saved.stream().allMatch(RevisionRun::isDone)) {
      throw new IOException("its verification needs too much memory");
    }
    RecordDigest digest = isStamped ? null : RecordDigest.join(digests);
    IndexLimit limit = new IndexLimit(bytesMax - (digest == null ? 0 : digest.heapBytes()));
    IndexFileReader reader = new IndexFileReader(file, header, leases, digest, isCompacted, finished, limit);
    KeyIndex index = merge(reader, unsaved, parts, limit);
    requireAdjacent(Stream.concat(saved.stream(), unsaved.stream()).toList());
    IndexOrigin.Kind kind = isStamped ? IndexOrigin.Kind.STAMPED_FILE : IndexOrigin.Kind.VERIFIED_FILE;
    IndexOrigin origin = new IndexOrigin(kind, isCompacted ? null : header, records(unsaved), "");
    return new Result(index, Math.max(reader.lastRevision(), last(unsaved)), finished, scheduled, origin);
  }

  /// Whether a stamped file tells which of its revisions the db still has. A compaction above the file's revision can
  /// have removed a key together with its later tombstone, and left no trace of that.
  private boolean determinesRecords(IndexFile.Header header) throws CorruptionException {
    return finished >= header.compactRevision()
        && Math.max(finished, scheduled) <= header.revision()
        && header.revision() <= OfflineCompaction.newestRevision(backend);
  }

  /// Joins what the runs have read, and has them read the rest.
  ///
  /// @param saved the revisions before those of the runs; null for none
  /// @param parts what each run has read so far. They end empty
  /// @param limit the one that `saved` observes
  private static KeyIndex merge(
      KeyIndexLoader.@Nullable Source saved, List<RevisionRun> runs, List<KeyIndex> parts, IndexLimit limit)
      throws IOException {
    List<KeyIndexLoader.Source> sources = new ArrayList<>();
    if (saved != null) {
      sources.add(saved);
    }
    for (int i = 0; ; i++) {
      RevisionRun run = runs.get(i);
      boolean isLast = i + 1 == runs.size();
      sources.add(parts.get(i).drain());
      if (isLast || !run.isDone()) {
        KeyIndex index = KeyIndex.of(new RunMerge(sources), limit);
        run.readInto(index, limit.bytesMax());
        limit.reset();
        limit.requireRoomFor(index.heapBytes());
        if (isLast) {
          return index;
        }
        sources = new ArrayList<>(List.of(index.drain()));
      }
    }
  }

  /// @param to null for the end of the db
  private List<RevisionRun> runs(byte[] from, byte @Nullable [] to) {
    List<RevisionRun> runs = new ArrayList<>();
    byte[] start = from;
    for (byte[] divider : dividers) {
      if (Arrays.compareUnsigned(divider, from) > 0 && (to == null || Arrays.compareUnsigned(divider, to) < 0)) {
        runs.add(new RevisionRun(backend, leases, start, divider));
        start = divider;
      }
    }
    runs.add(new RevisionRun(backend, leases, start, to));
    return runs;
  }

  private static void requireAdjacent(List<RevisionRun> runs) throws CorruptionException {
    for (int i = 0; i + 1 < runs.size(); i++) {
      runs.get(i).requireFollowedBy(runs.get(i + 1));
    }
  }

  private static long last(List<RevisionRun> runs) {
    long last = 0;
    for (RevisionRun run : runs) {
      last = Math.max(last, run.last());
    }
    return last;
  }

  private static long records(List<RevisionRun> runs) {
    long records = 0;
    for (RevisionRun run : runs) {
      records += run.records();
    }
    return records;
  }

  /// The revision of a store without records.
  static long compactedRevision(Backend backend) throws CorruptionException {
    long finished = compactRevision(backend, MetaKey.FINISHED_COMPACT_REV);
    return Math.max(1, Math.max(finished, compactRevision(backend, MetaKey.SCHEDULED_COMPACT_REV)));
  }

  private static long compactRevision(Backend backend, Bytes name) throws CorruptionException {
    byte[] value = backend.get(BucketName.META, name);
    if (value == null) {
      return -1;
    }
    if (!RevisionKey.isValid(value, value.length)) {
      throw new CorruptionException(backend.file(), 0, "meta " + name.toUtf8() + " is no revision");
    }
    return RevisionKey.main(value);
  }
}
