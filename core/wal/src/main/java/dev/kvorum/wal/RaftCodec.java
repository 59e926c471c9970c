package dev.kvorum.wal;

import static dev.kvorum.api.ProtoWriter.bytesAlwaysSize;
import static dev.kvorum.api.ProtoWriter.bytesSize;
import static dev.kvorum.api.ProtoWriter.numberAlwaysSize;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Bytes;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.HardState;
import dev.kvorum.raft.Snapshot;
import java.util.ArrayList;
import java.util.List;

/// Raft's records as raftpb bytes, on disk and between members.
///
/// Writes what etcd 3.7 writes: a field is present when 3.7 would have set it, whatever its value. Reads that and what
/// 3.6 and older write, which is every scalar even when zero, and an empty snapshot in every message. Messages between
/// members are in [MessageCodec], conf changes in raft's own [dev.kvorum.raft.ConfChangeCodec].
public final class RaftCodec {
  private RaftCodec() {}

  private static final EntryType[] ENTRY_TYPES = EntryType.values();

  // --- Entry ---

  /// The encoded size in bytes; what etcd counts against its message limits.
  public static int sizeOf(Entry entry) {
    return Math.toIntExact(EntrySize.encoded(entry));
  }

  /// Puts an entry's bytes up to its data (at most 32): all of it when the data is empty. @return the position behind
  public static int putHead(Entry entry, byte[] target, int at) {
    if (entry.type() != EntryType.NORMAL) {
      target[at++] = Pb.Entry.TYPE << 3;
      target[at++] = (byte) entry.type().ordinal();
    }
    if (entry.term() != 0) {
      target[at++] = Pb.Entry.TERM << 3;
      at = ProtoWriter.putVarint(target, at, entry.term());
    }
    if (entry.index() != 0) {
      target[at++] = Pb.Entry.INDEX << 3;
      at = ProtoWriter.putVarint(target, at, entry.index());
    }
    int data = entry.data().size();
    if (data != 0) {
      target[at++] = Pb.Entry.DATA << 3 | ProtoReader.LENGTH_DELIMITED;
      at = ProtoWriter.putVarint(target, at, data);
    }
    return at;
  }

  /// Writes the fields of an entry, [#sizeOf] bytes.
  static void put(Entry entry, ProtoWriter out) {
    out.number(Pb.Entry.TYPE, entry.type().ordinal());
    out.number(Pb.Entry.TERM, entry.term());
    out.number(Pb.Entry.INDEX, entry.index());
    out.bytes(Pb.Entry.DATA, entry.data().array());
  }

  public static byte[] encode(Entry entry) {
    ProtoWriter out = ProtoWriter.measured(sizeOf(entry));
    put(entry, out);
    return out.toByteArray();
  }

  public static Entry decodeEntry(byte[] bytes) throws WireFormatException {
    return decodeEntry(bytes, 0, bytes.length);
  }

  /// As [#decodeEntry(byte[])], of part of an array.
  public static Entry decodeEntry(byte[] bytes, int offset, int length) throws WireFormatException {
    return decodeEntry(new ProtoReader(bytes, offset, offset + length));
  }

  static Entry decodeEntry(ProtoReader in) throws WireFormatException {
    int type = 0;
    long term = 0;
    long index = 0;
    Bytes data = Bytes.EMPTY;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.Entry.TYPE -> type = in.enumNumber();
        case Pb.Entry.TERM -> term = in.number();
        case Pb.Entry.INDEX -> index = in.number();
        case Pb.Entry.DATA -> data = Bytes.wrap(in.bytes());
        default -> in.skip();
      }
    }
    return new Entry(pick(ENTRY_TYPES, type, "entry type"), term, index, data);
  }

  // --- HardState ---

  public static byte[] encode(HardState state) {
    ProtoWriter out = ProtoWriter.measured(numberAlwaysSize(Pb.HardState.TERM, state.term())
        + numberAlwaysSize(Pb.HardState.VOTE, state.vote()) + numberAlwaysSize(Pb.HardState.COMMIT, state.commit()));
    out.numberAlways(Pb.HardState.TERM, state.term());
    out.numberAlways(Pb.HardState.VOTE, state.vote());
    out.numberAlways(Pb.HardState.COMMIT, state.commit());
    return out.toByteArray();
  }

  public static HardState decodeHardState(byte[] bytes) throws WireFormatException {
    return decodeHardState(new ProtoReader(bytes));
  }

  static HardState decodeHardState(ProtoReader in) throws WireFormatException {
    long term = 0;
    long vote = 0;
    long commit = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.HardState.TERM -> term = in.number();
        case Pb.HardState.VOTE -> vote = in.number();
        case Pb.HardState.COMMIT -> commit = in.number();
        default -> in.skip();
      }
    }
    return new HardState(term, vote, commit);
  }

  // --- ConfState ---

  static int sizeOf(ConfState state) {
    return sizeOf(Pb.ConfState.VOTERS, state.voters()) + sizeOf(Pb.ConfState.LEARNERS, state.learners())
        + sizeOf(Pb.ConfState.VOTERS_OUTGOING, state.votersOutgoing())
        + sizeOf(Pb.ConfState.LEARNERS_NEXT, state.learnersNext()) + numberAlwaysSize(Pb.ConfState.AUTO_LEAVE, 1);
  }

  private static int sizeOf(int field, List<Long> ids) {
    int size = 0;
    for (long id : ids) {
      size += numberAlwaysSize(field, id);
    }
    return size;
  }

  static void put(ConfState state, ProtoWriter out) {
    put(Pb.ConfState.VOTERS, state.voters(), out);
    put(Pb.ConfState.LEARNERS, state.learners(), out);
    put(Pb.ConfState.VOTERS_OUTGOING, state.votersOutgoing(), out);
    put(Pb.ConfState.LEARNERS_NEXT, state.learnersNext(), out);
    out.numberAlways(Pb.ConfState.AUTO_LEAVE, state.autoLeave() ? 1 : 0);
  }

  private static void put(int field, List<Long> ids, ProtoWriter out) {
    for (long id : ids) {
      out.numberAlways(field, id);
    }
  }

  public static byte[] encode(ConfState state) {
    ProtoWriter out = ProtoWriter.measured(sizeOf(state));
    put(state, out);
    return out.toByteArray();
  }

  public static ConfState decodeConfState(byte[] bytes) throws WireFormatException {
    return decodeConfState(new ProtoReader(bytes));
  }

  static ConfState decodeConfState(ProtoReader in) throws WireFormatException {
    List<Long> voters = new ArrayList<>();
    List<Long> learners = new ArrayList<>();
    List<Long> votersOutgoing = new ArrayList<>();
    List<Long> learnersNext = new ArrayList<>();
    boolean autoLeave = false;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.ConfState.VOTERS -> in.numbers(voters::add);
        case Pb.ConfState.LEARNERS -> in.numbers(learners::add);
        case Pb.ConfState.VOTERS_OUTGOING -> in.numbers(votersOutgoing::add);
        case Pb.ConfState.LEARNERS_NEXT -> in.numbers(learnersNext::add);
        case Pb.ConfState.AUTO_LEAVE -> autoLeave = in.flag();
        default -> in.skip();
      }
    }
    return new ConfState(voters, learners, votersOutgoing, learnersNext, autoLeave);
  }

  // --- Snapshot ---

  private static int metadataSize(Snapshot snapshot) {
    return bytesAlwaysSize(Pb.SnapshotMetadata.CONF_STATE, sizeOf(snapshot.confState()))
        + numberAlwaysSize(Pb.SnapshotMetadata.INDEX, snapshot.index())
        + numberAlwaysSize(Pb.SnapshotMetadata.TERM, snapshot.term());
  }

  static int sizeOf(Snapshot snapshot) {
    return bytesSize(Pb.Snapshot.DATA, snapshot.data().size())
        + bytesAlwaysSize(Pb.Snapshot.METADATA, metadataSize(snapshot));
  }

  static void put(Snapshot snapshot, ProtoWriter out) {
    out.bytes(Pb.Snapshot.DATA, snapshot.data().array());
    out.head(Pb.Snapshot.METADATA, metadataSize(snapshot));
    out.head(Pb.SnapshotMetadata.CONF_STATE, sizeOf(snapshot.confState()));
    put(snapshot.confState(), out);
    out.numberAlways(Pb.SnapshotMetadata.INDEX, snapshot.index());
    out.numberAlways(Pb.SnapshotMetadata.TERM, snapshot.term());
  }

  public static byte[] encode(Snapshot snapshot) {
    ProtoWriter out = ProtoWriter.measured(sizeOf(snapshot));
    put(snapshot, out);
    return out.toByteArray();
  }

  public static Snapshot decodeSnapshot(byte[] bytes) throws WireFormatException {
    return decodeSnapshot(new ProtoReader(bytes));
  }

  static Snapshot decodeSnapshot(ProtoReader in) throws WireFormatException {
    Bytes data = Bytes.EMPTY;
    WalSnapshot metadata = WalSnapshot.EMPTY;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.Snapshot.DATA -> data = Bytes.wrap(in.bytes());
        case Pb.Snapshot.METADATA -> metadata = decodeSnapshotMetadata(in.message());
        default -> in.skip();
      }
    }
    return new Snapshot(data, metadata.confState(), metadata.index(), metadata.term());
  }

  private static WalSnapshot decodeSnapshotMetadata(ProtoReader in) throws WireFormatException {
    ConfState confState = ConfState.EMPTY;
    long index = 0;
    long term = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.SnapshotMetadata.CONF_STATE -> confState = decodeConfState(in.message());
        case Pb.SnapshotMetadata.INDEX -> index = in.number();
        case Pb.SnapshotMetadata.TERM -> term = in.number();
        default -> in.skip();
      }
    }
    return new WalSnapshot(index, term, confState);
  }

  private static <E> E pick(E[] values, int number, String what) throws WireFormatException {
    if (number < 0 || number >= values.length) {
      throw new WireFormatException("unknown " + what + " " + number);
    }
    return values[number];
  }
}
