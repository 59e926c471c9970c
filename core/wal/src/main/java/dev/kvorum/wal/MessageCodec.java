package dev.kvorum.wal;

import static dev.kvorum.api.ProtoWriter.bytesAlwaysSize;
import static dev.kvorum.api.ProtoWriter.bytesSize;
import static dev.kvorum.api.ProtoWriter.flagSize;
import static dev.kvorum.api.ProtoWriter.numberAlwaysSize;
import static dev.kvorum.api.ProtoWriter.numberSize;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Invariant;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Message.Append;
import dev.kvorum.raft.Message.AppendResponse;
import dev.kvorum.raft.Message.Heartbeat;
import dev.kvorum.raft.Message.HeartbeatResponse;
import dev.kvorum.raft.Message.InstallSnapshot;
import dev.kvorum.raft.Message.PreVote;
import dev.kvorum.raft.Message.PreVoteResponse;
import dev.kvorum.raft.Message.Propose;
import dev.kvorum.raft.Message.ReadIndex;
import dev.kvorum.raft.Message.ReadIndexResponse;
import dev.kvorum.raft.Message.TimeoutNow;
import dev.kvorum.raft.Message.TransferLeader;
import dev.kvorum.raft.Message.Vote;
import dev.kvorum.raft.Message.VoteResponse;
import dev.kvorum.raft.Snapshot;
import java.util.ArrayList;
import java.util.List;

/// raftpb.Message: what members send each other.
///
/// One protobuf message serves all types, its fields changing sense with the type; here each type's fields are named
/// once, in [#encode] and in [#decode]. Which fields are present, zero or not, is what etcd 3.7's raft sets: an append
/// always says index 0, a heartbeat never does. Types that only a node and its own storage exchange do not travel:
/// encoding one is our bug, decoding one is the sender's.
public final class MessageCodec {
  private MessageCodec() {}

  /// Keeps an idle link alive: a heartbeat with sender and receiver 0. Raft never sees it, with or without a context.
  public static final Heartbeat LINK_HEARTBEAT = new Heartbeat(0, 0, 0, 0, Bytes.EMPTY);

  /// @throws dev.kvorum.env.InvariantViolation for a message that never leaves its member
  public static byte[] encode(Message message) {
    return fields(message).encode();
  }

  private static Fields fields(Message message) {
    return switch (message) {
      case Propose m -> new Fields(Pb.MessageType.MSG_PROP, m).entries(m.entries());
      case Append m -> new Fields(Pb.MessageType.MSG_APP, m)
          .logTerm(m.prevTerm()).index(m.prevIndex()).entries(m.entries()).commit(m.commit());
      case AppendResponse m when m.reject() -> new Fields(Pb.MessageType.MSG_APP_RESP, m)
          .logTerm(m.hintTerm()).index(m.index()).reject(true).rejectHint(m.hintIndex());
      case AppendResponse m when m.index() == 0 -> new Fields(Pb.MessageType.MSG_APP_RESP, m);
      case AppendResponse m -> new Fields(Pb.MessageType.MSG_APP_RESP, m).index(m.index());
      case Vote m ->
          new Fields(Pb.MessageType.MSG_VOTE, m).logTerm(m.lastTerm()).index(m.lastIndex()).context(m.context());
      case VoteResponse m -> new Fields(Pb.MessageType.MSG_VOTE_RESP, m).reject(m.reject());
      case InstallSnapshot m -> new Fields(Pb.MessageType.MSG_SNAP, m).snapshot(m.snapshot());
      case Heartbeat m when m.to() == 0 && m.from() == 0 ->
          new Fields(Pb.MessageType.MSG_HEARTBEAT, m).context(m.context());
      case Heartbeat m -> new Fields(Pb.MessageType.MSG_HEARTBEAT, m).commit(m.commit()).context(m.context());
      case HeartbeatResponse m -> new Fields(Pb.MessageType.MSG_HEARTBEAT_RESP, m).context(m.context());
      case TransferLeader m -> new Fields(Pb.MessageType.MSG_TRANSFER_LEADER, m);
      case TimeoutNow m -> new Fields(Pb.MessageType.MSG_TIMEOUT_NOW, m);
      case ReadIndex m -> new Fields(Pb.MessageType.MSG_READ_INDEX, m).entries(List.of(read(m.context())));
      case ReadIndexResponse m -> new Fields(Pb.MessageType.MSG_READ_INDEX_RESP, m)
          .index(m.index()).entries(List.of(read(m.context())));
      case PreVote m ->
          new Fields(Pb.MessageType.MSG_PRE_VOTE, m).logTerm(m.lastTerm()).index(m.lastIndex()).context(m.context());
      case PreVoteResponse m -> new Fields(Pb.MessageType.MSG_PRE_VOTE_RESP, m).reject(m.reject());
      case Message.Unreachable m -> throw local(m);
      case Message.SnapshotStatus m -> throw local(m);
      case Message.StorageAppend m -> throw local(m);
      case Message.StorageAppendResponse m -> throw local(m);
      case Message.StorageApply m -> throw local(m);
      case Message.StorageApplyResponse m -> throw local(m);
    };
  }

  private static RuntimeException local(Message message) {
    return Invariant.unreachable("a message that never leaves its member: " + message.getClass().getSimpleName());
  }

  /// A read's context is sent as the data of a placeholder entry.
  private static Entry read(Bytes context) {
    return new Entry(EntryType.NORMAL, 0, 0, context);
  }

  /// @throws WireFormatException for bytes that are no message, and for types that never travel
  public static Message decode(byte[] bytes) throws WireFormatException {
    return decode(bytes, 0, bytes.length);
  }

  /// As [#decode(byte[])], of part of an array.
  public static Message decode(byte[] bytes, int offset, int length) throws WireFormatException {
    Fields m = Fields.decode(new ProtoReader(bytes, offset, offset + length));
    return switch (m.type) {
      case Pb.MessageType.MSG_PROP -> new Propose(m.to, m.from, m.entries);
      case Pb.MessageType.MSG_APP -> new Append(m.to, m.from, m.term, m.logTerm, m.index, m.entries, m.commit);
      case Pb.MessageType.MSG_APP_RESP ->
          new AppendResponse(m.to, m.from, m.term, m.index, m.reject, m.logTerm, m.rejectHint);
      case Pb.MessageType.MSG_VOTE -> new Vote(m.to, m.from, m.term, m.logTerm, m.index, m.context);
      case Pb.MessageType.MSG_VOTE_RESP -> new VoteResponse(m.to, m.from, m.term, m.reject);
      case Pb.MessageType.MSG_SNAP -> new InstallSnapshot(m.to, m.from, m.term, m.snapshot);
      case Pb.MessageType.MSG_HEARTBEAT -> new Heartbeat(m.to, m.from, m.term, m.commit, m.context);
      case Pb.MessageType.MSG_HEARTBEAT_RESP -> new HeartbeatResponse(m.to, m.from, m.term, m.context);
      case Pb.MessageType.MSG_TRANSFER_LEADER -> new TransferLeader(m.to, m.from, m.term);
      case Pb.MessageType.MSG_TIMEOUT_NOW -> new TimeoutNow(m.to, m.from, m.term);
      case Pb.MessageType.MSG_READ_INDEX -> new ReadIndex(m.to, m.from, m.readContext());
      case Pb.MessageType.MSG_READ_INDEX_RESP -> new ReadIndexResponse(m.to, m.from, m.term, m.index, m.readContext());
      case Pb.MessageType.MSG_PRE_VOTE -> new PreVote(m.to, m.from, m.term, m.logTerm, m.index, m.context);
      case Pb.MessageType.MSG_PRE_VOTE_RESP -> new PreVoteResponse(m.to, m.from, m.term, m.reject);
      default -> throw new WireFormatException("raft message of type " + m.type + " from the network");
    };
  }

  /// The message as raftpb has it: every field, and which are present.
  private static final class Fields {
    private int type;
    private long to;
    private long from;
    private long term;
    private long logTerm;
    private long index;
    private List<Entry> entries = List.of();
    private long commit;
    private Snapshot snapshot = Snapshot.EMPTY;
    private boolean reject;
    private long rejectHint;
    private Bytes context = Bytes.EMPTY;
    private boolean hasLogTerm;
    private boolean hasIndex;
    private boolean hasCommit;
    private boolean hasSnapshot;
    private boolean hasRejectHint;

    private Fields() {}

    Fields(int type, Message message) {
      this.type = type;
      to = message.to();
      from = message.from();
      term = message.term();
    }

    Fields logTerm(long value) {
      logTerm = value;
      hasLogTerm = true;
      return this;
    }

    Fields index(long value) {
      index = value;
      hasIndex = true;
      return this;
    }

    Fields entries(List<Entry> value) {
      entries = value;
      return this;
    }

    Fields commit(long value) {
      commit = value;
      hasCommit = true;
      return this;
    }

    Fields snapshot(Snapshot value) {
      snapshot = value;
      hasSnapshot = true;
      return this;
    }

    Fields reject(boolean value) {
      reject = value;
      return this;
    }

    Fields rejectHint(long value) {
      rejectHint = value;
      hasRejectHint = true;
      return this;
    }

    Fields context(Bytes value) {
      context = value;
      return this;
    }

    Bytes readContext() throws WireFormatException {
      if (entries.size() != 1) {
        throw new WireFormatException("raft read index message with " + entries.size() + " contexts");
      }
      return entries.getFirst().data();
    }

    private int size() {
      int size = numberAlwaysSize(Pb.Message.TYPE, type) + numberSize(Pb.Message.TO, to)
          + numberSize(Pb.Message.FROM, from) + numberSize(Pb.Message.TERM, term);
      size += hasLogTerm ? numberAlwaysSize(Pb.Message.LOG_TERM, logTerm) : 0;
      size += hasIndex ? numberAlwaysSize(Pb.Message.INDEX, index) : 0;
      for (int i = 0; i < entries.size(); i++) {
        size = Math.addExact(size, bytesAlwaysSize(Pb.Message.ENTRIES, RaftCodec.sizeOf(entries.get(i))));
      }
      size += hasCommit ? numberAlwaysSize(Pb.Message.COMMIT, commit) : 0;
      size += hasSnapshot ? bytesAlwaysSize(Pb.Message.SNAPSHOT, RaftCodec.sizeOf(snapshot)) : 0;
      size += flagSize(Pb.Message.REJECT, reject);
      size += hasRejectHint ? numberAlwaysSize(Pb.Message.REJECT_HINT, rejectHint) : 0;
      return Math.addExact(size, bytesSize(Pb.Message.CONTEXT, context.size()));
    }

    byte[] encode() {
      ProtoWriter out = ProtoWriter.measured(size());
      out.numberAlways(Pb.Message.TYPE, type);
      out.number(Pb.Message.TO, to);
      out.number(Pb.Message.FROM, from);
      out.number(Pb.Message.TERM, term);
      if (hasLogTerm) {
        out.numberAlways(Pb.Message.LOG_TERM, logTerm);
      }
      if (hasIndex) {
        out.numberAlways(Pb.Message.INDEX, index);
      }
      for (int i = 0; i < entries.size(); i++) {
        Entry entry = entries.get(i);
        out.head(Pb.Message.ENTRIES, RaftCodec.sizeOf(entry));
        RaftCodec.put(entry, out);
      }
      if (hasCommit) {
        out.numberAlways(Pb.Message.COMMIT, commit);
      }
      if (hasSnapshot) {
        out.head(Pb.Message.SNAPSHOT, RaftCodec.sizeOf(snapshot));
        RaftCodec.put(snapshot, out);
      }
      out.flag(Pb.Message.REJECT, reject);
      if (hasRejectHint) {
        out.numberAlways(Pb.Message.REJECT_HINT, rejectHint);
      }
      out.bytes(Pb.Message.CONTEXT, context.array());
      return out.toByteArray();
    }

    static Fields decode(ProtoReader in) throws WireFormatException {
      Fields m = new Fields();
      List<Entry> entries = new ArrayList<>();
      for (int field = in.next(); field != 0; field = in.next()) {
        switch (field) {
          case Pb.Message.TYPE -> m.type = in.enumNumber();
          case Pb.Message.TO -> m.to = in.number();
          case Pb.Message.FROM -> m.from = in.number();
          case Pb.Message.TERM -> m.term = in.number();
          case Pb.Message.LOG_TERM -> m.logTerm = in.number();
          case Pb.Message.INDEX -> m.index = in.number();
          case Pb.Message.ENTRIES -> {
            int outer = in.enter();
            entries.add(RaftCodec.decodeEntry(in));
            in.leave(outer);
          }
          case Pb.Message.COMMIT -> m.commit = in.number();
          case Pb.Message.SNAPSHOT -> m.snapshot = RaftCodec.decodeSnapshot(in.message());
          case Pb.Message.REJECT -> m.reject = in.flag();
          case Pb.Message.REJECT_HINT -> m.rejectHint = in.number();
          case Pb.Message.CONTEXT -> m.context = Bytes.wrap(in.bytes());
          default -> in.skip();
        }
      }
      m.entries = entries;
      return m;
    }
  }
}
