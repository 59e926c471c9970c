package dev.kvorum.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.HistoryEnd;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.env.store.FileStore;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.Proposal;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;

/// The objects of a continuous backup, as `docs/backup-format.md` describes them.
final class BackupTargets {
  private static final int ENTRIES_PER_SEGMENT = 5;
  private static final int SHA_256_BYTES = 32;

  /// The database of every snapshot. The target `state-file` damages databases.
  private final byte[] db = StateTargets.db(0);

  /// The contents of a valid history: a gap, a header that stands for a snapshot, and segments.
  private final List<byte[]> contents = new ArrayList<>();

  private BackupTargets() throws IOException {
    MemoryDisk disk = FuzzDisk.create();
    FuzzDisk.write(disk, BoltFiles.PATH, db);
    try (StateMachine state = StateMachine.open(disk, BoltFiles.PATH, StateExercise.OPTIONS)) {
      Position end = new Position(state.applier().appliedIndex(), 0, state.keys().currentRevision(), 1_000);
      ObjectName tail = new ObjectName(ObjectName.Kind.GAP, 1, end.index(), end, 1, 0);
      ObjectName snapshot = new ObjectName(ObjectName.Kind.SNAPSHOT, 1, end.index(), end, 9, 0);
      SegmentHeader.Builder header = SegmentHeader.newBuilder().setLeaseTtlMinSeconds(2).setIdleMillis(100);
      add(header.setName(tail.toString()), new byte[0]);
      add(header.setName(snapshot.toString()), new byte[0]);
      List<Proposal> proposals = StateTargets.proposals();
      for (int from = 0; from + ENTRIES_PER_SEGMENT <= proposals.size(); from += ENTRIES_PER_SEGMENT) {
        ByteBuffer records = ByteBuffer.allocate(1024);
        for (Proposal proposal : proposals.subList(from, from + ENTRIES_PER_SEGMENT)) {
          end = apply(state, proposal, end, records);
        }
        ObjectName name =
            new ObjectName(ObjectName.Kind.LOG, tail.sequence() + 1, tail.index(), end, from + 2, tail.id());
        header.setName(name.toString()).setPrevious(tail.toString()).setSnapshot(snapshot.toString());
        add(header, Arrays.copyOf(records.array(), records.position()));
        tail = name;
      }
    }
  }

  static Target create() throws IOException {
    BackupTargets all = new BackupTargets();
    return new Group(List.of(all.new Histories(), all.new Stored(BackupKeys.NONE), all.new Stored(keys())));
  }

  private static BackupKeys keys() throws IOException {
    return BackupKeys.parse("ab".repeat(32));
  }

  private static Position apply(StateMachine state, Proposal proposal, Position before, ByteBuffer records)
      throws IOException {
    long index = before.index() + 1;
    ApplyOutcome outcome = state.applier().apply(index, 1, proposal.header(), proposal.request());
    Position after = new Position(index, proposal.header().id(), outcome.revision(), before.timeMillis() + 10);
    Bytes data = Bytes.wrap(RequestCodec.encode(proposal.header(), proposal.request()));
    Entry entry = new Entry(EntryType.NORMAL, 1, index, data);
    LogRecord.put(records, entry, after.timeMillis(), false, after.revision(), LogRecord.hashOf(outcome.changes()));
    return after;
  }

  private void add(SegmentHeader.Builder header, byte[] records) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    header.build().writeDelimitedTo(content);
    content.write(records);
    contents.add(content.toByteArray());
  }

  private static History newHistory(MemoryDisk disk, BackupKeys keys) {
    return new History(new FileStore(disk, Path.of("/fuzz")), keys, 1, 1);
  }

  private static ObjectName nameIn(byte[] content) throws IOException {
    SegmentHeader header = SegmentHeader.parseDelimitedFrom(new ByteArrayInputStream(content));
    ObjectName name = header == null ? null : ObjectName.parse(header.getName());
    if (name == null) {
      throw new IOException("a listing ignores this file");
    }
    assertThat(name).hasToString(header.getName());
    return name;
  }

  private void write(History history, byte[] content) throws IOException {
    ObjectName name = nameIn(content);
    byte[] bytes = name.kind() == ObjectName.Kind.SNAPSHOT ? db : content;
    history.write(name, bytes.length, out -> out.write(bytes), new Random(1));
  }

  /// A history whose objects have the right checksums and any content. Each gets the name in its header.
  ///
  /// ```text
  /// input = object*     object = length (2) content
  /// ```
  private final class Histories implements Target {
    private static final int OBJECTS_MAX = 6;

    @Override
    public int inputBytesMax() {
      return 4096;
    }

    @Override
    public List<byte[]> seeds() {
      ByteBuffer input = ByteBuffer.allocate(inputBytesMax());
      contents.forEach(content -> input.putShort((short) content.length).put(content));
      return List.of(Arrays.copyOf(input.array(), input.position()));
    }

    @Override
    public void run(byte[] input) throws IOException {
      MemoryDisk disk = FuzzDisk.create();
      History history = newHistory(disk, BackupKeys.NONE);
      Input in = new Input(input);
      for (int i = 0; i < OBJECTS_MAX && !in.atEnd(); i++) {
        write(history, in.bytes(in.u16()));
      }
      HistoryEnd.read(history);
      Catalog.outline(history);
      Catalog catalog = Catalog.read(history);
      Workspace workspace = new Workspace(disk, Path.of("/fuzz/restored"), Runnable::run, Workspace.Listener.NONE);
      Verification.run(catalog, workspace);
      Position last;
      try (Replay latest = Replay.to(new Moment.Latest(), catalog, workspace)) {
        last = latest.position();
        latest.machine().checkInvariants();
        assertThat(last.index()).isEqualTo(catalog.objects().lastKey().index());
      }
      long revision = last.revision() - 1;
      try (Replay earlier = Replay.to(new Moment.AtRevision(revision), catalog, workspace)) {
        assertThat(earlier.machine().keys().currentRevision()).isEqualTo(revision);
      }
      Replay.to(new Moment.AtTime(last.timeMillis() - 15), catalog, workspace).close();
    }
  }

  /// The stored bytes of a segment. Without keys, an accepted object is what gzip makes of it. With keys, it is the
  /// one that was written.
  private final class Stored implements Target {
    private final byte[] content = contents.getLast();
    private final ObjectName name = nameIn(content);
    private final BackupKeys keys;
    private final byte[] written;

    Stored(BackupKeys keys) throws IOException {
      this.keys = keys;
      History history = newHistory(FuzzDisk.create(), keys);
      write(history, content);
      this.written = history.fetch(name);
    }

    @Override
    public int inputBytesMax() {
      return 1 << 16;
    }

    @Override
    public List<byte[]> seeds() {
      return List.of(written);
    }

    @Override
    public void run(byte[] input) throws IOException {
      MemoryDisk disk = FuzzDisk.create();
      History history = newHistory(disk, keys);
      history.store().put(history.pathOf(name), input.length, out -> out.write(input));
      Segment segment = history.readSegment(name);
      if (!keys.isEmpty()) {
        assertThat(input).isEqualTo(written);
        return;
      }
      try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(input))) {
        assertThat(SegmentHeader.parseDelimitedFrom(in)).isEqualTo(segment.header());
        byte[] rest = in.readAllBytes();
        assertThat(segment.records()).isEqualTo(ByteBuffer.wrap(rest, 0, rest.length - SHA_256_BYTES));
      } catch (IOException e) {
        throw new AssertionError("gzip refuses an accepted object", e);
      }
    }
  }
}
