package dev.kvorum.bolt;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Finds changed bytes in an open database (ADR 18). Owned by the writer, except where a method says otherwise.
///
/// A reader or a commit that meets a changed page is not interrupted. The [Listener] is told first, and must keep the
/// result from being used. Each later commit saves the finding, so that the database cannot be opened again.
public final class Checksums {
  private final Bolt bolt;
  private final ChecksumOptions options;
  private final ChecksumFile file;
  private final ChecksumJournal journal;
  private final ChecksumTable table;
  private final boolean isFromJournal;
  private final AtomicReference<@Nullable CorruptionException> finding = new AtomicReference<>();
  private volatile @Nullable Listener listener;
  private StateChecksum current = StateChecksum.NONE;
  private StateChecksum pending = StateChecksum.NONE;
  private @Nullable String rebuildReason;
  private boolean ownsFile;
  private boolean hasSaveFailed;

  /// Neither method may block.
  public interface Listener {
    /// On the thread that has read the damaged page. Called for each such read, with the first finding.
    void damaged(CorruptionException finding);

    /// The checksum file is out of date until a later commit can write it. Called once for a series of failures.
    void notSaved(IOException failure);
  }

  /// Takes the checksums of the state `meta` from the journal if that can be trusted, and otherwise from the pages.
  Checksums(Bolt bolt, Disk disk, ChecksumOptions options, Pages pages, Meta meta) throws IOException {
    this.bolt = bolt;
    this.options = options;
    this.file = new ChecksumFile(disk, options);
    this.journal = new ChecksumJournal(disk, journalOf(options.file()));
    this.ownsFile = bolt.path().equals(options.database());
    ChecksumTable replayed = null;
    try {
      replayed = isJournaled(meta.pageCount()) ? replayJournal(meta) : null;
    } finally {
      if (replayed == null) {
        journal.close();
      }
    }
    this.isFromJournal = replayed != null;
    this.table = replayed != null ? replayed : ChecksumTable.read(bolt.file(), pages, meta);
  }

  /// The journal that belongs to a checksum file.
  public static Path journalOf(Path file) {
    return file.resolveSibling(file.getFileName() + "-journal");
  }

  /// Without syncs, a power failure can leave meta pages that the other pages do not match.
  private boolean isJournaled(long pageCount) {
    return ownsFile && !bolt.options().noSync() && pageCount * bolt.pageSize() >= bolt.options().journaledBytesMin();
  }

  /// Returns null unless the database is the same file, and no other program has committed to it.
  private @Nullable ChecksumTable replayJournal(Meta meta) throws IOException {
    ChecksumFile.Saved saved = file.read();
    ChecksumTable replayed = saved != null && saved.isSameDatabase() ? journal.replay(meta) : null;
    if (saved == null || replayed == null) {
      return null;
    }
    Meta older = MetaPages.read(bolt.file()).older();
    return older != null && saved.has(stateOf(meta, older.root(), replayed)) ? replayed : null;
  }

  /// Compares the database with the checksum file. Writes nothing.
  void verifyOpened(Pages pages, Meta meta) throws IOException {
    MetaPages.Both metas = MetaPages.read(bolt.file());
    Meta older = metas.older();
    current = stateOf(meta, older == null ? 0 : older.root(), table);
    ChecksumFile.Saved saved = ownsFile ? file.read() : null;
    if (saved == null) {
      rebuildReason = options.file() + " is missing or unreadable";
      return;
    }
    StateChecksum expected = saved.expectedFor(current);
    if (expected != null) {
      require(expected, pages);
    } else if (older == null && (saved.current().follows(current) || saved.pending().follows(current))) {
      throw damagedMetaPage(1 - metas.newestSlot());
    } else {
      rebuildReason = options.database() + " was replaced, or written without checksums";
    }
  }

  private void require(StateChecksum expected, Pages pages) throws CorruptionException {
    if (expected.damagedAt() != StateChecksum.UNDAMAGED) {
      throw damage(expected.damagedAt(), "a page did not match its checksum in an earlier run");
    }
    if (!expected.digest().equals(current.digest())) {
      long id = expected.digest().differingPage(current.digest());
      throw table.used().contains(id) ? mismatch(pages, id) : damage(0, "several pages do not match their checksums");
    }
  }

  private StateChecksum stateOf(Meta meta, long previousRoot, ChecksumTable of) throws CorruptionException {
    long version = bolt.versionOf(meta, options.content());
    CorruptionException known = finding.get();
    long damagedAt = known == null ? StateChecksum.UNDAMAGED : known.offset();
    return new StateChecksum(
        meta.txid(), meta.root(), meta.pageCount(), previousRoot, version, of.digest(), damagedAt);
  }

  /// Why the database was accepted without a verification when it was opened. Null if it was verified.
  public @Nullable String rebuildReason() {
    return rebuildReason;
  }

  /// Whether the database was opened without reading all of its pages.
  public boolean isFromJournal() {
    return isFromJournal;
  }

  /// A number that stays the same, also through a kill, for as long as only a writer with this journal changes the
  /// database. 0 without a journal. Any thread.
  public long lineage() {
    return journal.lineage();
  }

  /// Tells the last committed state from others. It begins with the content's version in 16 hexadecimal digits.
  public String identity() {
    return SnapshotCheck.identity(current.version(), current.txid(), current.root());
  }

  /// Reports damage unless the last committed state has one of the `digests`.
  public void compareWithSenders(List<String> digests) {
    if (!digests.contains(current.digest().text())) {
      report(damage(0, SnapshotCheck.MISMATCH));
    }
  }

  /// From now on, readers verify the pages that their results depend on. The listener also hears of an earlier finding.
  public void listen(Listener value) {
    listener = value;
    CorruptionException known = finding.get();
    if (known != null) {
      value.damaged(known);
    }
  }

  /// Saves checksums that were rebuilt. Otherwise the first commit does that.
  public void saveIfRebuilt() throws IOException {
    if (rebuildReason != null) {
      save(StateChecksum.NONE, true);
    }
  }

  /// Any thread.
  public boolean hasFinding() {
    return finding.get() != null;
  }

  /// Throws the first finding, if there is one. Any thread.
  public void requireUndamaged() throws CorruptionException {
    CorruptionException known = finding.get();
    if (known != null) {
      throw damage(known.offset(), known.what());
    }
  }

  /// Call before `copy` is renamed to the database, so that a crash leaves checksums for either file.
  public void beforeReplacement(Checksums copy) throws IOException {
    save(copy.current, true);
  }

  /// Call when that rename is durable.
  public void afterReplacement(Checksums copy) throws IOException {
    copy.listener = listener;
    copy.rebuildReason = null;
    copy.ownsFile = true;
    copy.save(StateChecksum.NONE, false);
    journal.delete();
    if (copy.isJournaled(copy.current.pageCount())) {
      copy.journal.begin(copy.current, copy.table);
    }
  }

  /// Call when the pages of a commit are written, and its meta page is not. The commit has copied only from `freed`.
  void beforeMetaPage(Pages base, PageRuns freed, PageRuns written, Meta meta) throws IOException {
    for (int i = 0; i < freed.count(); i++) {
      for (long id = freed.id(i); id < freed.id(i) + freed.span(i); id++) {
        verifyPage(base, id);
        table.remove(id);
      }
    }
    pending = stateOf(meta, current.root(), table);
    save(pending, true);
    if (isJournaled(meta.pageCount())) {
      journal.append(pending, table, freed, written);
    }
  }

  void afterMetaPage() throws IOException {
    current = pending;
    save(StateChecksum.NONE, false);
  }

  /// A file that is out of date only causes a rebuild. So a failure is thrown only if it would lose a finding.
  private void save(StateChecksum next, boolean syncs) throws IOException {
    if (!ownsFile) {
      return;
    }
    try {
      file.write(current, next, syncs && !bolt.options().noSync());
      hasSaveFailed &= !syncs;
    } catch (IOException e) {
      requireUndamaged();
      Listener told = listener;
      if (told != null && !hasSaveFailed) {
        hasSaveFailed = true;
        told.notSaved(e);
      }
    }
  }

  boolean verifiesReads() {
    return listener != null;
  }

  /// Any thread.
  void verifyPage(Pages pages, long id) {
    if (!table.matches(pages.map, id)) {
      report(mismatch(pages, id));
    }
  }

  /// Any thread.
  void report(CorruptionException damage) {
    CorruptionException earlier = finding.compareAndExchange(null, damage);
    Listener told = listener;
    if (told != null) {
      told.damaged(earlier == null ? damage : earlier);
    }
  }

  CorruptionException mismatch(Pages pages, long id) {
    return damage(
        id * pages.pageSize,
        "page " + id + " does not match its checksum" + PageRecords.describe(pages, id, options.content()));
  }

  CorruptionException damagedMetaPage(long slot) {
    return damage(slot * bolt.pageSize(), "the meta page of the last commit is damaged");
  }

  /// Not [Bolt#path], which stays the temporary name after a replacement.
  CorruptionException damage(long offset, String what) {
    return new CorruptionException(options.database(), offset, what);
  }

  ChecksumTable table() {
    return table;
  }

  void close() throws IOException {
    try (journal) {
      file.close();
    }
  }
}
